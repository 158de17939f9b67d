#pragma once

#include "base/clock.hpp"
#include "messaging/source.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::cmd {

class Command;
class Context;

/// What `publish` sends, as the command line says it.
struct PublishInput {
    std::optional<std::string> body;
    std::string file;
    bool lines = false;
    bool raw = false;
    bool null = false;
    bool ndjson = false;
    std::optional<std::uint64_t> count;
    std::optional<std::uint64_t> repeat;
    bool overrides = false;
    std::optional<std::string> exchange;
    std::optional<std::string> routing_key;
    std::vector<std::string> headers;
    bool transient = false;
    std::string content_type, content_encoding, correlation_id, reply_to, message_id, type, user_id, app_id;
    std::optional<base::milliseconds> expiration;
    std::optional<std::uint8_t> priority;
    std::optional<std::uint64_t> timestamp;
    std::function<void()> on_unfinished{}; ///< see messaging::RecordSourceOptions
};

inline constexpr auto* k_properties_heading = "Message properties";

/// Adds the options to `sub`; `input` must live as long as it does.
void add_publish_input(Command sub, PublishInput& input);

/// Throws base::Error: data for input that cannot be read, usage for headers and templates that cannot be.
std::unique_ptr<messaging::Source> make_source(Context& context, PublishInput const& input, base::TimePoint deadline);

/// What a checkpoint is about besides the input's content, in words; a publish that differs in it is another.
std::map<std::string, std::string> target_of(PublishInput const& input, std::string const& vhost);

} // namespace rmqha::cmd
