#include "setup/backups.hpp"

#include "base/units.hpp"
#include "topology/topology.hpp"

#include <algorithm>
#include <cctype>
#include <fstream>

namespace rmqha::setup {
namespace {

/// A cluster's name as file names have it.
std::string prefix_of(std::string const& cluster)
{
    auto prefix = cluster.empty() ? std::string("cluster") : cluster;
    std::ranges::replace_if(
        prefix,
        [](char letter) {
            auto const byte = static_cast<unsigned char>(letter);
            return byte >= 0x80 || (std::isalnum(byte) == 0 && letter != '_' && letter != '.' && letter != '@');
        },
        '-');
    return prefix + "-";
}

constexpr std::string_view k_form = "00000000T000000.000Z.json";

/// Whether a backup may be called so: "20261221T070000.123Z.json" after the prefix.
bool is_backup(std::string const& name, std::string const& prefix)
{
    return name.size() == prefix.size() + k_form.size() && name.starts_with(prefix) &&
           std::equal(
               k_form.begin(), k_form.end(), name.begin() + static_cast<std::ptrdiff_t>(prefix.size()),
               [](char form, char letter) { return form == '0' ? letter >= '0' && letter <= '9' : form == letter; });
}

/// The cluster ID in the second line of a backup; empty when it has none, or cannot be read.
std::string origin_of(std::filesystem::path const& path)
{
    constexpr std::size_t k_head = 1024;
    std::string head(k_head, '\0');
    std::ifstream(path).read(head.data(), std::ssize(head));
    auto const begin = std::string("{\n  \"") + k_cluster_id_key + "\": ";
    auto const end = head.find(",\n");
    return head.starts_with(begin) && end != std::string::npos
               ? topology::string_in(head.substr(begin.size(), end - begin.size()))
               : "";
}

} // namespace

std::string backup_name(std::string const& cluster, std::chrono::system_clock::time_point time)
{
    auto text = base::format_time(time);
    std::erase_if(text, [](char letter) { return letter == ':' || letter == '-'; });
    return prefix_of(cluster) + text + ".json";
}

Rotation rotation_of(std::filesystem::path const& newest, std::string const& cluster_id, std::size_t keep)
{
    auto const name = newest.filename().string();
    auto const prefix = name.substr(0, name.size() - k_form.size());
    Rotation rotation;
    std::error_code ignored; // without the directory there are no backups
    for (auto const& entry : std::filesystem::directory_iterator(newest.parent_path(), ignored)) {
        auto const other = entry.path().filename().string();
        if (other == name || !is_backup(other, prefix) || !entry.is_regular_file(ignored)) {
            continue;
        }
        if (auto const origin = origin_of(entry.path()); origin.empty()) {
            ++rotation.of_unknown_origin;
        } else if (origin == cluster_id) {
            rotation.surplus.push_back(entry.path());
        }
    }
    std::ranges::sort(rotation.surplus);
    rotation.surplus.resize(rotation.surplus.size() - std::min(keep - 1, rotation.surplus.size()));
    return rotation;
}

} // namespace rmqha::setup
