#include "cmd/publish/input.hpp"

#include "cmd/cli/options.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/fd.hpp"
#include "base/utf8.hpp"
#include "messaging/envelope_source.hpp"
#include "messaging/header.hpp"
#include "messaging/line_source.hpp"
#include "messaging/override_source.hpp"
#include "messaging/template.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace rmqha::cmd {

namespace {

constexpr std::size_t k_largest_body = 512U << 20U; ///< RabbitMQ's own absolute limit

void add_property_options(Command properties, PublishInput& input)
{
    auto const add = [&](char const* name, std::string& target, char const* help) {
        properties.add_text(name, target, "TEXT", help);
    };
    properties.add_text("-H,--header", input.headers, "HEADER",
                        "header, NAME=VALUE or NAME:TYPE=VALUE (string, int, double, bool, timestamp); VALUE may be "
                        "\"\"; repeat for more");
    properties.add_flag("--transient", input.transient, "send transient messages, which are lost when a node restarts");
    add("--content-type", input.content_type, "MIME type of the body");
    add("--content-encoding", input.content_encoding, "encoding of the body, such as gzip");
    add("--correlation-id", input.correlation_id, "correlation ID");
    add("--reply-to", input.reply_to, "queue for replies");
    properties.add_duration("--expiration", input.expiration, "message TTL: how long it may wait in a queue");
    properties.add_number("--priority", input.priority, {.low = 0, .high = 255}, "message priority");
    properties.add_number("--timestamp", input.timestamp, {.low = 0}, "timestamp in seconds since 1970");
    add("--message-id", input.message_id, "message ID (default: a new one for each message)");
    add("--type", input.type, "message type");
    add("--user-id", input.user_id, "user ID; the broker checks it against the login");
    add("--app-id", input.app_id, "application ID");
}

std::optional<std::string> given(std::string const& text)
{
    return text.empty() ? std::nullopt : std::optional(text);
}

amqp::Properties properties_of(PublishInput const& input)
{
    amqp::Properties properties{.content_type = given(input.content_type),
                                .content_encoding = given(input.content_encoding),
                                .delivery_mode = input.transient ? std::uint8_t{1} : std::uint8_t{2},
                                .priority = input.priority,
                                .correlation_id = given(input.correlation_id),
                                .reply_to = given(input.reply_to),
                                .message_id = given(input.message_id),
                                .timestamp = input.timestamp,
                                .type = given(input.type),
                                .user_id = given(input.user_id),
                                .app_id = given(input.app_id)};
    if (input.expiration) {
        properties.expiration = std::to_string(input.expiration->count());
    }
    for (auto const& header : input.headers) {
        properties.headers.push_back(messaging::parse_header(header));
    }
    return properties;
}

base::Fd open_input(std::string const& file)
{
    // Without O_NONBLOCK a FIFO that nobody writes to would hold us here, where no deadline and no signal counts.
    base::Fd fd(file.empty() || file == "-" ? ::dup(STDIN_FILENO)
                                            : ::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    struct stat status {};
    if (fd && ::fstat(fd.get(), &status) == 0 && S_ISDIR(status.st_mode)) {
        errno = EISDIR;
        fd.reset();
    }
    if (!fd) {
        throw base::Error(base::ExitCode::data,
                          fmt::format("cannot read \"{}\": {}", file.empty() ? "standard input" : file,
                                      std::generic_category().message(errno)));
    }
    return fd;
}

/// Each record of the input is a message, or its envelope.
std::unique_ptr<messaging::Source> open_records(PublishInput const& input, messaging::Message prototype,
                                                std::function<void(std::string const&)> const& warn)
{
    // An envelope is longer than its body, by a third when that is base64.
    constexpr std::size_t k_largest_envelope = 700U << 20U;
    auto const limit = input.ndjson ? k_largest_envelope : k_largest_body;
    if (input.null || input.raw) {
        return messaging::make_record_source(
            open_input(input.file), std::move(prototype),
            {.delimiter = input.null ? '\0' : '\n', .limit = limit, .on_unfinished = input.on_unfinished});
    }
    messaging::LineSourceOptions options{.limit = limit};
    if (!input.ndjson) { // to JSON it makes no difference, and half a line is no envelope
        options.on_unfinished = input.on_unfinished;
        options.tell_form = [warn](std::string const& left_out) {
            warn(fmt::format("the input has {}: converting to plain UTF-8 lines; --raw sends every byte", left_out));
        };
    }
    return messaging::make_line_source(open_input(input.file), std::move(prototype), std::move(options));
}

/// Every message would be refused alike.
void check_lengths(PublishInput const& input)
{
    constexpr std::size_t k_longest = 255; // AMQP's short string
    auto const exchange = input.exchange.value_or("");
    for (auto const& [option, text] :
         {std::pair{"--exchange", &exchange}, std::pair{"--content-type", &input.content_type},
          std::pair{"--content-encoding", &input.content_encoding},
          std::pair{"--correlation-id", &input.correlation_id}, std::pair{"--reply-to", &input.reply_to},
          std::pair{"--message-id", &input.message_id}, std::pair{"--type", &input.type},
          std::pair{"--user-id", &input.user_id}, std::pair{"--app-id", &input.app_id}}) {
        if (text->size() > k_longest) {
            base::fail(base::ExitCode::data, "{}: {} bytes is too long; the limit is {}", option, text->size(),
                       k_longest);
        }
    }
}

/// What an envelope says counts before the options, unless they override it.
std::unique_ptr<messaging::Source> with_options(Context& context, PublishInput const& input,
                                                std::unique_ptr<messaging::Source> envelopes)
{
    messaging::Overrides given{.exchange = input.exchange, .properties = properties_of(input)};
    if (input.routing_key) {
        given.key.emplace(*input.routing_key);
    }
    if (!input.transient) {
        given.properties.delivery_mode.reset();
    }
    if (input.overrides) {
        return messaging::make_overriding_source(std::move(envelopes), std::move(given));
    }
    return messaging::make_comparing_source(
        std::move(envelopes), std::move(given), [&context](std::string const& part) {
            // --override=false says that the options are only defaults.
            if (!context.is_typed("--" + part) || context.is_typed("--override")) {
                return;
            }
            if (part == "exchange" || part == "routing-key") {
                throw base::Error(base::ExitCode::usage,
                                  fmt::format("--{}: a message in the input names another destination", part),
                                  "To send all messages where the options say, add --override. To use the options only "
                                  "for messages that name none, add --override=false.");
            }
            context.console.warn(fmt::format("--{} has no effect on messages that have their own value in the input; "
                                             "to replace that, add --override",
                                             part));
        });
}

} // namespace

std::unique_ptr<messaging::Source> make_source(Context& context, PublishInput const& input, base::TimePoint deadline)
{
    auto const warn = [&context](std::string const& text) { context.console.warn(text); };
    auto const exchange = input.exchange.value_or("");
    auto const routing_key = input.routing_key.value_or("");
    if (input.count && !input.lines && !input.null && !input.ndjson) {
        throw base::Error(base::ExitCode::usage, "--count: the input is a single message",
                          "Add --lines, -0 or --ndjson. To send one message several times, use --repeat.");
    }
    if (exchange.empty() && routing_key.empty() && !input.ndjson) {
        throw base::Error(base::ExitCode::usage, "--routing-key: missing, so no queue would receive the message",
                          "Name the queue with --routing-key, or an exchange with --exchange.");
    }
    check_lengths(input);
    messaging::KeyTemplate key(routing_key);
    messaging::Message message{.exchange = exchange,
                               .routing_key = key.has_fields() ? "" : key.render(""),
                               .properties = properties_of(input),
                               .body = {}};
    std::unique_ptr<messaging::Source> source;
    if (input.ndjson) {
        auto lines = open_records(input, {}, warn);
        source = with_options(context, input,
                              messaging::make_envelope_source(std::move(lines), std::move(message), std::move(key)));
    } else if (input.lines || input.null) {
        source = open_records(input, std::move(message), warn);
    } else {
        message.body = input.body
                           ? *input.body
                           : messaging::read_whole(open_input(input.file).get(),
                                                   {.limit = k_largest_body, .deadline = deadline}, context.stop);
        source = messaging::make_repeating_source(std::move(message), input.repeat.value_or(1));
    }
    if (!input.ndjson && key.has_fields()) {
        source = messaging::make_keyed_source(std::move(source), std::move(key));
    }
    return input.count ? messaging::make_limited_source(std::move(source), *input.count) : std::move(source);
}

std::map<std::string, std::string> target_of(PublishInput const& input, std::string const& vhost)
{
    auto const text = [](std::string const& bytes) {
        return base::is_utf8(bytes) ? bytes : "base64 " + base::to_base64(bytes);
    };
    return {{"vhost", text(vhost)},
            {"exchange", text(input.exchange.value_or(""))},
            {"routing key", text(input.routing_key.value_or(""))},
            {"kind of input", input.overrides ? "--ndjson --override"
                              : input.ndjson  ? "--ndjson"
                              : input.lines   ? "--lines"
                              : input.null    ? "--null"
                                              : "one message"}};
}

void add_publish_input(Command sub, PublishInput& input)
{
    auto const body = sub.add_text("body", input.body, "BODY",
                                   R"(message body, which may be "" (default: read from standard input or --file))");
    auto const file = sub.add_text("-f,--file", input.file, "FILE",
                                   "read the input from this file: one message or, with --lines, -0 or --ndjson, many");
    auto const lines = sub.add_flag("-l,--lines", input.lines, "send each line of the input as a message");
    sub.add_flag("--raw", input.raw,
                 "with --lines: send every byte of a line, including byte-order marks, UTF-16 and carriage returns")
        .needs(lines);
    auto const null =
        sub.add_flag("-0,--null", input.null, "send each NUL-terminated record of the input as a message");
    auto const ndjson =
        sub.add_flag("--ndjson", input.ndjson, "read a JSON object per line, with body, routing_key, headers …");
    sub.add_flag(
           "--override", input.overrides,
           "with --ndjson: -e, -r and message properties replace what the lines say, for replaying them elsewhere")
        .needs(ndjson);
    sub.add_text("-e,--exchange", input.exchange, "NAME",
                 R"(exchange to publish to (default: "", the default exchange))");
    sub.add_text("-r,--routing-key", input.routing_key, "KEY",
                 "routing key (default \"\"); for the default exchange, the queue name. {user.id} inserts a field of a "
                 "JSON message, "
                 "{1} its first word");
    auto const count =
        sub.add_number("-c,--count", input.count, {.low = 1}, "with --lines, -0 or --ndjson: stop after N messages");
    auto const repeat = sub.add_number("--repeat", input.repeat, {.low = 1}, "send the message N times");
    body.excludes(file).excludes(lines).excludes(null).excludes(ndjson);
    lines.excludes(null).excludes(ndjson);
    null.excludes(ndjson);
    repeat.excludes(lines).excludes(null).excludes(ndjson).excludes(count);
    add_property_options(sub.under(k_properties_heading), input);
}

} // namespace rmqha::cmd
