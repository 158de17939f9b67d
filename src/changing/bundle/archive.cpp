#include "bundle/archive.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"
#include "dumpfile/gzip.hpp"

#include <fmt/format.h>
#include <zlib.h>

#include <array>
#include <charconv>
#include <filesystem>
#include <memory>
#include <numeric>
#include <utility>

namespace rmqha::bundle {
namespace {

constexpr std::size_t k_tar_block = 512;
constexpr std::size_t k_most_logs = 100;
constexpr std::uint64_t k_longest_header = 65536;

struct Field {
    std::size_t at;
    std::size_t size;
};
constexpr Field k_name{0, 100};
constexpr Field k_mode{100, 24}; // with owner and group
constexpr Field k_size{124, 12};
constexpr Field k_time{136, 12};
constexpr Field k_checksum{148, 8};
constexpr Field k_type{156, 1};
constexpr Field k_magic{257, 8};
constexpr Field k_folder{345, 155};

std::uint64_t padded(std::uint64_t size)
{
    return (size + k_tar_block - 1) / k_tar_block * k_tar_block;
}

std::string header_of(std::string const& folder, File const& file, std::string_view type, std::time_t time)
{
    using namespace std::string_view_literals;
    std::string header(k_tar_block, '\0');
    auto const put = [&](Field field, std::string_view text) { text.copy(&header[field.at], field.size); };
    put(k_folder, folder);
    put(k_name, file.path);
    put(k_mode, "0000600\0"
                "0000000\0"
                "0000000"sv);
    put(k_size, fmt::format("{:011o}", file.text.size()));
    put(k_time, fmt::format("{:011o}", time));
    put(k_checksum, "        ");
    put(k_type, type);
    put(k_magic, "ustar\0"
                 "00"sv);
    put(k_checksum, fmt::format("{:06o}{}",
                                std::accumulate(header.begin(), header.end(), 0U,
                                                [](unsigned sum, unsigned char byte) { return sum + byte; }),
                                '\0'));
    return header;
}

/// A record of a pax header begins with its own length.
std::string pax_path(std::string const& path)
{
    auto const rest = fmt::format(" path={}\n", path);
    auto const length = rest.size() + std::to_string(rest.size() + std::to_string(rest.size()).size()).size();
    return std::to_string(length) + rest;
}

/// Of the next file, in a header of pax (type x) or of GNU tar (type L). Empty if it has none.
std::string long_name_in(std::string const& header, std::string_view type)
{
    constexpr std::string_view k_key = " path=";
    if (type == "L") {
        return header.substr(0, header.find('\0'));
    }
    auto const at = header.find(k_key);
    return at == std::string::npos ? "" : header.substr(at + k_key.size(), header.find('\n', at) - at - k_key.size());
}

using Unpacker = std::shared_ptr<gzFile_s>;

Unpacker open_archive(std::string const& path)
{
    auto* const file = ::gzopen(path.c_str(), "rbe");
    return file == nullptr ? nullptr : Unpacker(file, ::gzclose);
}

constexpr std::uint64_t k_read_block = 1U << 18U;

/// Not gzseek(), which unpacks gigabytes without heeding a stop.
void skip(Unpacker const& file, std::uint64_t bytes, base::Stop const& stop)
{
    std::string block(std::min(bytes, k_read_block), '\0');
    for (int got = 1; bytes > 0 && got > 0; bytes -= static_cast<std::uint64_t>(std::max(got, 0))) {
        stop.throw_if_requested();
        got = ::gzread(file.get(), block.data(), static_cast<unsigned>(std::min(bytes, k_read_block)));
    }
}

logs::Fetch fetch_of(std::string const& path, z_off_t offset, std::uint64_t size)
{
    return [path, offset, left = size, file = Unpacker()](base::TimePoint /*deadline*/,
                                                          base::Stop const& stop) mutable {
        stop.throw_if_requested();
        if (!file) {
            file = open_archive(path);
            skip(file, static_cast<std::uint64_t>(offset), stop); // zlib fails for a null file, here and below
        }
        std::string block(std::min(left, k_read_block), '\0');
        if (::gzread(file.get(), block.data(), static_cast<unsigned>(block.size())) != static_cast<int>(block.size())) {
            base::fail(base::ExitCode::data, "{}: damaged, or cut off", path);
        }
        left -= block.size();
        return block;
    };
}

} // namespace

std::string archive_of(std::string const& folder, std::vector<File> const& files,
                       std::chrono::system_clock::time_point time)
{
    std::string tar;
    auto const add = [&](File const& file, std::string_view type) {
        tar += header_of(folder, file, type, std::chrono::system_clock::to_time_t(time)) + file.text;
        tar.resize(padded(tar.size()));
    };
    for (auto const& file : files) {
        if (file.path.size() >= k_name.size) {
            add({"PaxHeader", pax_path(folder + "/" + file.path)}, "x");
        }
        add(file, "0");
    }
    tar.append(2 * k_tar_block, '\0');
    return dumpfile::gzip_member(tar);
}

std::optional<std::vector<logs::LogInput>> logs_in(std::string const& path, base::Stop const& stop)
{
    std::error_code ignored;
    auto const file = std::filesystem::is_regular_file(path, ignored) ? open_archive(path) : nullptr;
    std::optional<std::vector<logs::LogInput>> logs;
    std::array<char, k_tar_block> header{};
    auto const field = [&](Field one) {
        std::string_view const text(&header.at(one.at), one.size);
        return text.substr(0, text.find('\0'));
    };
    std::string long_name;
    while (file && ::gzread(file.get(), header.data(), k_tar_block) == k_tar_block &&
           field(k_magic).starts_with("ustar")) {
        stop.throw_if_requested();
        auto& found = logs ? *logs : logs.emplace();
        std::uint64_t size = 0;
        auto const digits = field(k_size);
        std::from_chars(digits.data(), digits.data() + digits.size(), size, 8);
        if (auto const type = field(k_type); (type == "x" || type == "L") && size <= k_longest_header) {
            std::string extended(padded(size), '\0');
            ::gzread(file.get(), extended.data(), static_cast<unsigned>(extended.size()));
            long_name = long_name_in(extended, type);
            continue;
        }
        auto name = std::exchange(long_name, "");
        if (name.empty()) {
            name = field(k_name);
            // Version 0.3.0 cut long names.
            bool const is_cut = name.size() == k_name.size && name.starts_with("logs/") && !name.ends_with(".log");
            name += is_cut ? ".log" : "";
        }
        if (auto const node = logs::node_of_file(name);
            !node.empty() && field(k_type) == "0" && found.size() < k_most_logs) {
            found.push_back({.path = fmt::format("{}: {}", path, name),
                             .node = node,
                             .extra = !name.ends_with(node + ".log"),
                             .fetch = fetch_of(path, ::gztell(file.get()), size),
                             .is_output = name.contains(node + ".log.output")});
        }
        skip(file, padded(size), stop);
    }
    if (logs && logs->empty()) {
        throw base::Error(base::ExitCode::data, path + ": the archive has no log of a node, or is cut off",
                          "Its README.txt says what could not be collected.");
    }
    return logs;
}

} // namespace rmqha::bundle
