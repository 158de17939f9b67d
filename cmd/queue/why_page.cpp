#include "cmd/queue/why_page.hpp"

#include "cmd/page/parts.hpp"
#include "cmd/queue/balance_json.hpp"

#include "base/units.hpp"
#include "flow/balance_text.hpp"
#include "flow/phrases.hpp"
#include "health/finding_json.hpp"
#include "output/json.hpp"
#include "output/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

namespace {

using flow::rate_text;
using queues::Explanation;
using queues::QueuePath;
using WhyLines = std::vector<base::Advice>;

bool has_rates(QueuePath const& path)
{
    return path.facts.queues.contains(path.queue.key) && !path.facts.unexamined.contains(path.queue.key) &&
           path.queue.is_counted;
}

/// The broker does not report which queue a channel publishes to, so these are all of the vhost, the busiest first.
std::vector<flow::Channel const*> publishers_of(QueuePath const& path)
{
    std::vector<flow::Channel const*> channels;
    for (auto const& [name, channel] : path.facts.channels) {
        if (channel.vhost == path.queue.key.first && channel.traffic.published.rate > 0) {
            channels.push_back(&channel);
        }
    }
    std::ranges::stable_sort(channels, std::greater{}, [](auto const* one) { return one->traffic.published.rate; });
    return channels;
}

/// The broker does not count what is published over the stream protocol.
double published_rate(flow::Queue const& queue)
{
    auto const counted = queue.traffic.published.rate;
    return queue.type == "stream" && counted == 0 && queue.growth > 0.0 ? *queue.growth : counted;
}

WhyLines publisher_lines(QueuePath const& path)
{
    if (!has_rates(path)) {
        return {"not known"};
    }
    WhyLines lines{rate_text(published_rate(path.queue)) + " into this queue"};
    for (auto const* const channel : publishers_of(path)) {
        auto const dropped = channel->traffic.unroutable.rate;
        lines.emplace_back(fmt::format("in this vhost: {} from {}{}", rate_text(channel->traffic.published.rate),
                                       flow::connections_text({channel->connection}, path.facts),
                                       dropped > 0 ? fmt::format(", {} unroutable", rate_text(dropped)) : ""));
    }
    return lines;
}

WhyLines binding_lines(QueuePath const& path)
{
    WhyLines lines;
    for (auto const& binding : path.bindings) {
        auto const* const exchange = path.exchange(binding.source);
        lines.emplace_back(fmt::format(R"(exchange "{}", key "{}"{})", binding.source, binding.routing_key,
                                       exchange != nullptr ? fmt::format(": {}, gets {}", exchange->definition.type,
                                                                         rate_text(exchange->received.rate))
                                                           : ""));
    }
    return lines.empty() ? WhyLines{"only the default exchange"} : lines;
}

WhyLines limit_lines(QueuePath const& path)
{
    if (!path.facts.queues.contains(path.queue.key)) {
        return {"not known"};
    }
    auto const& behavior = path.queue.behavior;
    auto const count = [](std::int64_t n) { return static_cast<std::uint64_t>(n); };
    std::vector<std::string> parts;
    if (behavior.max_length) {
        parts.push_back("max-length " + base::format_count(count(*behavior.max_length)));
    }
    if (behavior.max_length_bytes) {
        parts.push_back("max-length-bytes " + base::format_size(count(*behavior.max_length_bytes)));
    }
    if (behavior.has_length_limit() && path.queue.type != "stream") {
        parts.push_back(fmt::format("overflow {}", to_string(behavior.overflow)));
    }
    if (behavior.max_age) {
        parts.push_back("max-age " + *behavior.max_age);
    }
    if (behavior.message_ttl) {
        parts.push_back("message-ttl " + base::format_duration(base::milliseconds(*behavior.message_ttl)));
    }
    if (behavior.expires) {
        parts.push_back("expires " + base::format_duration(base::milliseconds(*behavior.expires)));
    }
    if (behavior.delivery_limit) {
        parts.push_back(fmt::format("delivery-limit {}", *behavior.delivery_limit));
    }
    if (behavior.dead_letter_exchange) {
        parts.push_back(fmt::format(R"(dead-letter-exchange "{}")", *behavior.dead_letter_exchange));
    }
    if (behavior.dead_letter_routing_key) {
        parts.push_back(fmt::format(R"(dead-letter-routing-key "{}")", *behavior.dead_letter_routing_key));
    }
    return {parts.empty() ? "none" : fmt::format("{}", fmt::join(parts, ", "))};
}

flow::Channel const* channel_of_consumer(QueuePath const& path, flow::Consumer const& consumer)
{
    auto const found = path.facts.channels.find(consumer.channel);
    return found == path.facts.channels.end() ? nullptr : &found->second;
}

std::string consumer_line(QueuePath const& path, flow::Consumer const& consumer)
{
    auto const who = consumer.connection.empty() ? "a consumer without a channel"
                                                 : flow::connections_text({consumer.connection}, path.facts);
    if (flow::has_timed_out(consumer, path.queue, path.facts)) {
        return who + ": cancelled after a consumer timeout";
    }
    if (!consumer.active || !consumer.acknowledges) {
        return who + (consumer.active ? ": automatic acknowledgement" : ": waits behind the active consumer");
    }
    auto text = fmt::format(
        "{}: {}", who, consumer.prefetch > 0 ? fmt::format("prefetch {}", consumer.prefetch) : "no prefetch limit");
    if (auto const* const channel = channel_of_consumer(path, consumer);
        channel != nullptr && channel->unacknowledged) {
        text += fmt::format(", holds {}, acknowledges {}{}", base::format_count(*channel->unacknowledged),
                            rate_text(channel->traffic.acknowledged.rate),
                            channel->consumers > 1 ? fmt::format(" for {} consumers", channel->consumers) : "");
    }
    return text;
}

WhyLines consumer_lines(QueuePath const& path)
{
    auto const& queue = path.queue;
    if (!has_rates(path)) {
        return {"not known"};
    }
    WhyLines lines;
    for (auto const& consumer : path.facts.stream_consumers) {
        if (consumer.stream == queue.key) {
            lines.emplace_back(fmt::format("{}: {} behind", flow::connections_text({consumer.connection}, path.facts),
                                           base::counted(consumer.lag, "message")));
        }
    }
    for (auto const& consumer : queue.consumers) {
        if (std::ranges::count(path.facts.stream_consumers, consumer.connection, &flow::StreamConsumer::connection) ==
            0) {
            lines.emplace_back(consumer_line(path, consumer));
        }
    }
    if (!queue.has_consumers && lines.empty()) {
        return {"none"};
    }
    if (queue.type != "stream" && (queue.counts_consumers() || queue.traffic.consumed().rate > 0)) {
        lines.insert(lines.begin(), fmt::format("{} consumed, {} redelivered", rate_text(queue.traffic.consumed().rate),
                                                rate_text(queue.traffic.redelivered.rate)));
    }
    return lines;
}

std::string link_state(flow::Link const& link)
{
    return link.state == flow::Link::State::missing ? "missing" : link.status;
}

WhyLines link_lines(QueuePath const& path)
{
    WhyLines lines;
    for (auto const* const link : path.links()) {
        lines.emplace_back(fmt::format("{}: {}, {} this queue", link_label(*link), link_state(*link),
                                       link->source == path.queue.key ? "empties" : "feeds"));
    }
    for (auto const& gap : path.gaps) {
        if (gap.code == flow::k_link_down) {
            lines.emplace_back(gap.evidence);
        }
    }
    return lines.empty() ? WhyLines{"none"} : lines;
}

WhyLines log_lines(QueuePath const& path)
{
    WhyLines lines;
    for (auto const& error : path.logs.errors) {
        lines.emplace_back(text_of(error, path.logs.time));
    }
    if (path.logs_gap) {
        lines.push_back("not read; for refused clients and closed channels: " + path.logs_gap->remedy);
    } else if (lines.empty() && path.logs.is_partial) {
        lines.emplace_back("no errors of its clients, but what was read covers less than the last 5 minutes");
    }
    return lines.empty() ? WhyLines{"no errors of its clients in the last 5 minutes"} : lines;
}

std::string outlook_text(QueuePath const& path, Explanation const& explanation)
{
    auto const& growth = path.queue.growth;
    if (!growth || *growth == 0) {
        return growth ? "its length is steady" : "not known";
    }
    auto const text = fmt::format("{} by {}", *growth > 0 ? "grows" : "shrinks", rate_text(std::abs(*growth)));
    return explanation.empty_in  ? text + ": empty in " + flow::span_text(*explanation.empty_in)
           : explanation.full_in ? text + ": full in " + flow::span_text(*explanation.full_in)
                                 : text;
}

std::string section(std::string_view heading, WhyLines lines, output::Layout layout)
{
    constexpr std::size_t k_section_indent = 12;
    constexpr std::size_t k_most_lines = 6;
    if (auto const all = lines.size(); all > k_most_lines) {
        lines.resize(k_most_lines - 1);
        lines.emplace_back(fmt::format("… and {} more (--format json lists all)", all - lines.size()));
    }
    std::string text;
    for (auto const& line : lines) {
        text += fmt::format("{:<{}}{}\n", text.empty() ? heading : "", k_section_indent,
                            escaped_and_wrapped(line, layout.width, k_section_indent + 2));
    }
    return text;
}

std::string verdict_text(Explanation const& explanation, output::Layout layout)
{
    auto const stage = explanation.stage ? to_string(*explanation.stage) : "";
    static constexpr std::array k_caveats{"", "Holds messages", "Repeats messages", "Does not add up",
                                          "Loses messages"};
    bool const is_fine =
        explanation.verdict == Explanation::Verdict::flowing || explanation.verdict == Explanation::Verdict::idle;
    auto const [title, style] =
        explanation.is_at_risk ? std::pair(std::string("At risk"), output::Style::warning)
        : is_fine && explanation.caveat != Explanation::Caveat::none
            ? std::pair(std::string(k_caveats.at(static_cast<std::size_t>(explanation.caveat))), output::Style::plain)
        : explanation.verdict == Explanation::Verdict::flowing ? std::pair(std::string("OK"), output::Style::good)
        : explanation.verdict == Explanation::Verdict::idle    ? std::pair(std::string("Idle"), output::Style::good)
        : explanation.verdict == Explanation::Verdict::stopped
            ? std::pair(fmt::format("{} at the {}", explanation.partly ? "Partly stops" : "Stops", stage),
                        output::Style::bad)
            : std::pair(stage.empty() ? "Not known" : fmt::format("Possible cause ({})", stage),
                        output::Style::warning);
    auto text = wrapped(output::escaped(title + ": " + explanation.reason), layout.width, 2);
    if (text.starts_with(title)) {
        text.replace(0, title.size(), output::styled(title, style, layout.color));
    }
    return text + "\n" + next_step_lines(explanation.next, layout.width);
}

nlohmann::ordered_json consumers_json(QueuePath const& path)
{
    auto list = nlohmann::ordered_json::array();
    for (auto const& consumer : path.queue.consumers) {
        auto& json = list.emplace_back(nlohmann::ordered_json{{"connection", consumer.connection},
                                                              {"channel", consumer.channel},
                                                              {"prefetch", consumer.prefetch},
                                                              {"active", consumer.active},
                                                              {"channel_unacknowledged", nullptr}});
        if (auto const* const channel = channel_of_consumer(path, consumer);
            channel != nullptr && channel->unacknowledged) {
            json["channel_unacknowledged"] = *channel->unacknowledged;
        }
    }
    return list;
}

} // namespace

std::string why_page(QueuePath const& path, Explanation const& explanation, output::Layout layout)
{
    auto const& queue = path.queue;
    auto const depth = !path.facts.queues.contains(queue.key) || !queue.is_counted ? "length not known"
                       : queue.type == "stream" ? base::counted(queue.ready, "message")
                                                : flow::length_text(queue);
    auto const title = fmt::format("{}: {}, {}", health::Object::of_queue(queue.key.first, queue.key.second).text(),
                                   queue.type, depth);
    return wrapped(output::escaped(title), layout.width, 2) + "\n\n" +
           section("Publishers", publisher_lines(path), layout) + section("Bindings", binding_lines(path), layout) +
           section("Limits", limit_lines(path), layout) + section("Consumers", consumer_lines(path), layout) +
           section("Links", link_lines(path), layout) +
           (path.balance
                ? section("Balance", WhyLines(std::from_range, flow::balance_lines(*path.balance, queue)), layout)
                : "") +
           section("Log", log_lines(path), layout) + section("Outlook", {outlook_text(path, explanation)}, layout) +
           "\n" + verdict_text(explanation, layout);
}

nlohmann::ordered_json why_json(QueuePath const& path, Explanation const& explanation)
{
    using Json = nlohmann::ordered_json;
    auto const& queue = path.queue;
    auto const known = [](auto const& value) { return value ? Json(*value) : Json(nullptr); };
    auto const measured = [&](auto value) { return has_rates(path) ? Json(value) : Json(nullptr); };
    auto const in_ms = [](auto const& time) { return time ? Json(base::in_ms(*time)) : Json(nullptr); };
    static constexpr std::array k_verdicts{"flowing", "stopped", "unknown", "idle"};
    auto json = output::document({{"vhost", queue.key.first},
                                  {"name", queue.key.second},
                                  {"type", queue.type},
                                  {"verdict", k_verdicts.at(static_cast<std::size_t>(explanation.verdict))},
                                  {"stops_at", explanation.stage ? Json(to_string(*explanation.stage)) : Json(nullptr)},
                                  {"reason", explanation.reason},
                                  {"next", explanation.next},
                                  {"messages_ready", measured(queue.ready)},
                                  {"messages_unacknowledged", measured(queue.unacknowledged)},
                                  {"published_per_second", measured(published_rate(queue))},
                                  {"consumed_per_second", measured(queue.traffic.consumed().rate)},
                                  {"redelivered_per_second", measured(queue.traffic.redelivered.rate)},
                                  {"growth_per_second", known(queue.growth)},
                                  {"empty_in_ms", in_ms(explanation.empty_in)},
                                  {"full_in_ms", in_ms(explanation.full_in)},
                                  {"limits",
                                   {{"max_length", known(queue.behavior.max_length)},
                                    {"max_length_bytes", known(queue.behavior.max_length_bytes)},
                                    {"overflow", to_string(queue.behavior.overflow)},
                                    {"message_ttl_ms", known(queue.behavior.message_ttl)},
                                    {"delivery_limit", known(queue.behavior.delivery_limit)},
                                    {"dead_letter_exchange", known(queue.behavior.dead_letter_exchange)}}},
                                  {"balance", balance_json(path.balance, queue)},
                                  {"consumers", measured(consumers_json(path))}});
    for (auto const* const key : {"vhost_publishers", "bindings", "links", "findings"}) {
        json[key] = Json::array();
    }
    for (auto const* const channel : publishers_of(path)) {
        json["vhost_publishers"].push_back({{"connection", channel->connection},
                                            {"published_per_second", channel->traffic.published.rate},
                                            {"unroutable_per_second", channel->traffic.unroutable.rate}});
    }
    for (auto const& binding : path.bindings) {
        json["bindings"].push_back({{"exchange", binding.source}, {"routing_key", binding.routing_key}});
    }
    for (auto const* const link : path.links()) {
        json["links"].push_back({{"link", link_label(*link)}, {"state", link_state(*link)}, {"error", link->error}});
    }
    json["log"] = path.logs_gap && path.logs.errors.empty() ? Json() : Json::array();
    for (auto const& error : path.logs.errors) {
        json["log"].push_back({{"text", error.repeat.text},
                               {"times", error.repeat.times},
                               {"last", base::format_time(error.repeat.last)}});
    }
    for (auto const& finding : path.findings) {
        json["findings"].push_back(health::finding_json(finding));
    }
    return json;
}

} // namespace rmqha::cmd
