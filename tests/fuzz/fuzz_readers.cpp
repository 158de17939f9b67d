// A libFuzzer target: a damaged dump, bundle or list of AMQP properties is read or refused, and never crashes.
// RMQHA_FUZZ_READER says which. The last argument is the corpus, into which an intact input is written first.
#include "amqp/property_list.hpp"
#include "base/file.hpp"
#include "base/stop.hpp"
#include "bundle/archive.hpp"
#include "dumpfile/gzip.hpp"
#include "dumpfile/reader.hpp"
#include "dumpfile/writer.hpp"

#include <cstdlib>
#include <fstream>

using namespace rmqha;

namespace {

std::string s_reader; // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)
std::string s_file;   // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

void read_properties(std::string_view input)
{
    amqp::PropertyList const list(input);
    list.digest_without_headers(0);
    list.edited({.removes_header = [](std::string_view name) { return name == "text"; }, .removes_user_id = true});
    amqp::encoded(amqp::decoded(input));
}

/// An input that is no gzip file is packed first, or checksums would hide the records from every change.
void read_file(std::string_view input)
{
    static base::Stop const stop;
    std::ofstream(s_file, std::ios::binary)
        << (input.starts_with('\x1f') ? std::string(input) : dumpfile::gzip_member(input));
    if (s_reader == "dump") {
        dumpfile::check_file(s_file, stop);
        return;
    }
    for (auto const& log : bundle::logs_in(s_file, base::Stop()).value_or(std::vector<logs::LogInput>{})) {
        while (!log.fetch(base::k_never, stop).empty()) {
        }
    }
}

} // namespace

// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" int LLVMFuzzerInitialize(int const* argc, char*** argv)
{
    s_reader = base::environment("RMQHA_FUZZ_READER").value_or("properties");
    std::string const corpus = (*argv)[*argc - 1];
    s_file = corpus + ".input";
    amqp::Properties const properties{
        .content_type = "text/plain",
        .headers = {{"text", {std::string("a")}},
                    {"list", {amqp::Array{{std::int64_t{1}}, {amqp::Table{{"b", {true}}}}}}}},
        .expiration = "1000",
        .user_id = "ann"};
    if (s_reader == "properties") {
        base::write_file(corpus + "/intact", amqp::encoded(properties));
    } else if (s_reader == "bundle") {
        base::write_file(corpus + "/intact.gz", bundle::archive_of("b", {{"logs/rabbit@a.log", "a line\n"}}, {}));
    } else if (!std::filesystem::exists(corpus + "/intact.gz")) {
        base::Stop const stop;
        dumpfile::Writer writer(corpus + "/intact.gz", {}, stop);
        writer.begin_queue({});
        writer.add({.routing_key = "jobs", .body = "text", .encoded_properties = amqp::encoded(properties)});
        writer.end_queue({});
        writer.end_file();
        writer.publish();
    }
    return 0;
}

// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size)
{
    std::string const input(data, data + size);
    try {
        (s_reader == "properties" ? read_properties : read_file)(input);
    } catch (base::Error const&) {
        return 0;
    }
    return 0;
}
