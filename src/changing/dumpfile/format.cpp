#include "dumpfile/format.hpp"

#include "base/json.hpp"
#include "dumpfile/gzip.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::dumpfile {

namespace {

using RecordJson = nlohmann::json;

constexpr std::size_t k_length_size = 4;
constexpr char k_redelivered = 1;

void append_length(std::string& bytes, std::size_t length, std::size_t width)
{
    for (auto i = width; i-- > 0;) {
        bytes.push_back(static_cast<char>(length >> (8 * i)));
    }
}

void append_sized(std::string& bytes, std::string_view text, std::size_t width)
{
    append_length(bytes, text.size(), width);
    bytes.append(text);
}

std::optional<std::string_view> take_sized(std::string_view& bytes, std::size_t width)
{
    if (bytes.size() < width) {
        return std::nullopt;
    }
    std::size_t length = 0;
    for (char const byte : bytes.substr(0, width)) {
        length = length << 8U | static_cast<unsigned char>(byte);
    }
    if (bytes.size() - width < length) {
        return std::nullopt;
    }
    auto const text = bytes.substr(width, length);
    bytes.remove_prefix(width + length);
    return text;
}

void append_json(std::string& block, Kind kind, RecordJson const& json)
{
    block.push_back(static_cast<char>(kind));
    append_sized(block, base::json_text(json), k_length_size);
}

template <typename Value>
std::optional<Value> from_json(std::string_view content, Value (*read)(RecordJson const&))
{
    try {
        return read(base::parsed_json<RecordJson>(content));
    } catch (RecordJson::exception const&) { // a key is missing, or has another type
        return std::nullopt;
    }
}

} // namespace

void Totals::add(std::string_view record, std::size_t body_size)
{
    ++messages;
    body_bytes += body_size;
    crc32 = crc32_of(record, crc32);
}

void append_record(std::string& block, FileHeader const& header)
{
    append_json(block, Kind::file,
                {{"id", header.id},
                 {"created", header.created},
                 {"command", header.command},
                 {"cluster", header.cluster},
                 {"vhost", header.vhost},
                 {"where", header.where},
                 {"queues", header.queues},
                 {"nodes", header.nodes}});
}

void append_record(std::string& block, QueueHeader const& header)
{
    auto const& queue = header.queue;
    auto arguments = RecordJson::object();
    for (auto const& [name, value] : queue.arguments) {
        arguments[name] = base::parsed_json<RecordJson>(value);
    }
    append_json(block, Kind::queue,
                {{"name", queue.name},
                 {"type", queue.type},
                 {"durable", queue.durable},
                 {"auto_delete", queue.auto_delete},
                 {"arguments", arguments},
                 {"rabbitmq_version", header.version}});
}

void append_record(std::string& block, amqp::Delivery const& message)
{
    block.push_back(static_cast<char>(Kind::message));
    append_length(block,
                  1 + (1 + message.exchange.size()) + (1 + message.routing_key.size()) +
                      (k_length_size + message.encoded_properties.size()) + message.body.size(),
                  k_length_size);
    block.push_back(message.redelivered ? k_redelivered : '\0');
    append_sized(block, message.exchange, 1);
    append_sized(block, message.routing_key, 1);
    append_sized(block, message.encoded_properties, k_length_size);
    block.append(message.body);
}

void append_record(std::string& block, QueueEnd const& end)
{
    append_json(block, Kind::queue_end,
                {{"messages", end.totals.messages},
                 {"body_bytes", end.totals.body_bytes},
                 {"crc32", end.totals.crc32},
                 {"in_use", end.in_use},
                 {"complete", end.complete}});
}

void append_record(std::string& block, FileEnd const& end)
{
    append_json(block, Kind::file_end, {{"queues", end.queues}, {"messages", end.messages}});
}

std::optional<Record> take_record(std::string_view& block)
{
    auto rest = block.substr(block.empty() ? 0 : 1);
    auto const content = take_sized(rest, k_length_size);
    if (!content) {
        return std::nullopt;
    }
    Record const record{static_cast<Kind>(block.front()), *content, block.substr(0, block.size() - rest.size())};
    block = rest;
    return record;
}

std::optional<FileHeader> file_header_in(std::string_view content)
{
    return from_json<FileHeader>(content, [](RecordJson const& json) {
        return FileHeader{.id = json.at("id"),
                          .created = json.at("created"),
                          .command = json.at("command"),
                          .cluster = json.at("cluster"),
                          .vhost = json.at("vhost"),
                          .where = json.at("where"),
                          .queues = json.value("queues", std::vector<std::string>{}),
                          .nodes = json.value("nodes", std::vector<std::string>{})};
    });
}

std::optional<QueueHeader> queue_header_in(std::string_view content)
{
    return from_json<QueueHeader>(content, [](RecordJson const& json) {
        QueueHeader header{.queue = {.name = json.at("name"),
                                     .type = json.at("type"),
                                     .durable = json.at("durable"),
                                     .auto_delete = json.at("auto_delete")},
                           .version = json.at("rabbitmq_version")};
        for (auto const& [name, value] : json.at("arguments").get_ref<RecordJson::object_t const&>()) {
            header.queue.arguments[name] = base::json_text(value);
        }
        return header;
    });
}

bool read_message(std::string_view content, amqp::Delivery& into)
{
    constexpr std::size_t k_property_flags_size = 2;
    if (content.empty()) {
        return false;
    }
    into.redelivered = (content.front() & k_redelivered) != 0;
    content.remove_prefix(1);
    auto const exchange = take_sized(content, 1);
    auto const key = take_sized(content, 1);
    auto const properties = take_sized(content, k_length_size);
    if (!exchange || !key || !properties || properties->size() < k_property_flags_size) {
        return false;
    }
    into.exchange = *exchange;
    into.routing_key = *key;
    into.encoded_properties = *properties;
    into.body = content;
    return true;
}

std::optional<QueueEnd> queue_end_in(std::string_view content)
{
    return from_json<QueueEnd>(content, [](RecordJson const& json) {
        return QueueEnd{.totals = {json.at("messages"), json.at("body_bytes"), json.at("crc32")},
                        .in_use = json.at("in_use"),
                        .complete = json.at("complete")};
    });
}

std::optional<FileEnd> file_end_in(std::string_view content)
{
    return from_json<FileEnd>(content, [](RecordJson const& json) {
        return FileEnd{.queues = json.at("queues"), .messages = json.at("messages")};
    });
}

} // namespace rmqha::dumpfile
