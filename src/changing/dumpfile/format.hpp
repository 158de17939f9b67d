#pragma once

#include "amqp/message.hpp"
#include "topology/topology.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Messages in a file, and back. DUMP FILES in rmqha-queue(1) describes the format.
namespace rmqha::dumpfile {

// Records as bytes. All of it is pure.

inline constexpr std::string_view k_magic = "rmqha-dump ";
inline constexpr std::string_view k_first_line = "rmqha-dump 1\n";

enum class Kind : char { file = 'F', queue = 'Q', message = 'M', queue_end = 'E', file_end = 'Z' };

struct FileHeader {
    std::string id;      ///< random
    std::string created; ///< RFC 3339
    std::string command; ///< "dump", "purge", "delete", "migrate" or "safety copy"
    std::string cluster;
    std::string vhost;
    std::vector<std::string> where{};
    std::vector<std::string> queues{}; ///< that the command was to save, sorted; empty: not recorded
    std::vector<std::string> nodes{};  ///< that it was given, as labels; empty: not recorded
};

struct QueueHeader {
    topology::Queue queue; ///< its type is empty if that was not known
    std::string version;   ///< of the broker
};

struct Totals {
    std::uint64_t messages = 0;
    std::uint64_t body_bytes = 0;
    std::uint32_t crc32 = 0; ///< of the message records

    /// `record`: all its bytes.
    void add(std::string_view record, std::size_t body_size);
    bool operator==(Totals const&) const = default;
};

struct QueueEnd {
    Totals totals;
    bool in_use = false;  ///< the queue was seen to have consumers or publishers
    bool complete = true; ///< all messages that were ready at the start were read
};

struct FileEnd {
    std::uint64_t queues = 0;
    std::uint64_t messages = 0;

    bool operator==(FileEnd const&) const = default;
};

void append_record(std::string& block, FileHeader const& header);
void append_record(std::string& block, QueueHeader const& header);
/// Of a delivery with encoded properties.
void append_record(std::string& block, amqp::Delivery const& message);
void append_record(std::string& block, QueueEnd const& end);
void append_record(std::string& block, FileEnd const& end);

struct Record {
    Kind kind;
    std::string_view content;
    std::string_view bytes; ///< with kind and length
};
/// Takes the first record off a block; nothing when the block ends within it.
std::optional<Record> take_record(std::string_view& block);

// From the content of a record; nothing, or false, when it is malformed.
std::optional<FileHeader> file_header_in(std::string_view content);
std::optional<QueueHeader> queue_header_in(std::string_view content);
bool read_message(std::string_view content, amqp::Delivery& into);
std::optional<QueueEnd> queue_end_in(std::string_view content);
std::optional<FileEnd> file_end_in(std::string_view content);

} // namespace rmqha::dumpfile
