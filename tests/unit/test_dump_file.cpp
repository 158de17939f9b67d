#include "amqp/property_list.hpp"
#include "base/file.hpp"
#include "base/random.hpp"
#include "base/stop.hpp"
#include "dumpfile/writer.hpp"
#include "support/catch.hpp"

using namespace rmqha;

namespace {

/// Three messages, each in a block of its own.
struct DumpFile {
    DumpFile()
    {
        dumpfile::Writer writer(path, {.id = "i", .command = "dump", .vhost = "/"}, stop);
        writer.begin_queue({.queue = {.name = "q"}});
        for (int i = 0; i < 3; ++i) {
            writer.add(message);
            writer.sync();
            ends.push_back(writer.contents().size);
        }
        writer.end_queue({});
        writer.end_file();
        writer.publish();
        bytes = base::read_file(path).value();
    }
    DumpFile(DumpFile const&) = delete;
    DumpFile& operator=(DumpFile const&) = delete;
    ~DumpFile() { std::filesystem::remove(path); }

    dumpfile::CheckedFile checked(std::string const& content) const
    {
        base::write_file(path, content);
        return dumpfile::check_file(path, stop);
    }

    std::filesystem::path path = std::filesystem::temp_directory_path() / ("dump-" + base::random_name());
    base::Stop stop;
    amqp::Delivery message{.exchange = "e",
                           .routing_key = "k",
                           .body = std::string("\0\xff", 2),
                           .encoded_properties = amqp::encoded({.type = "t"})};
    std::vector<std::size_t> ends;
    std::string bytes;
};

} // namespace

TEST_CASE("a dump file gives back the bytes of its messages")
{
    DumpFile const file;
    dumpfile::Reader reader(file.path, file.stop);
    for (amqp::Delivery read; reader.next(read);) {
        CHECK(std::tie(read.exchange, read.routing_key, read.encoded_properties, read.body) ==
              std::tie(file.message.exchange, file.message.routing_key, file.message.encoded_properties,
                       file.message.body));
    }
    CHECK(reader.contents().messages() == 3);
}

TEST_CASE("a dump file that is cut anywhere is refused")
{
    DumpFile const file;
    for (std::size_t size = 0; size < file.bytes.size(); ++size) {
        auto const damage = file.checked(file.bytes.substr(0, size)).damage;
        REQUIRE((damage && damage->is_cut()));
    }
    CHECK_THAT(file.checked(file.bytes.substr(0, file.ends[1] + 5)).damage.value().what(),
               Catch::Contains("at byte " + std::to_string(file.ends[1]) + ", after 2 messages"));
}

TEST_CASE("a dump file that lacks a block, or has more after its end, is refused")
{
    DumpFile const file;
    CHECK_THAT(file.checked(file.bytes.substr(0, file.ends[0]) + file.bytes.substr(file.ends[1])).damage.value().what(),
               Catch::Contains("should have 3 messages"));
    CHECK(file.checked(file.bytes + file.bytes).damage);
}
