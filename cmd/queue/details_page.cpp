#include "cmd/queue/details_page.hpp"

#include "cmd/page/parts_json.hpp"
#include "cmd/page/policy.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "flow/phrases.hpp"
#include "output/or_null.hpp"
#include "output/table.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {
namespace {

using nlohmann::ordered_json;

/// A table of the first items; of all with --verbose.
template <typename Item, typename Row>
std::string section_of(char const* name, base::Told<std::vector<Item>> const& items, output::Table table,
                       Row const& row_of, output::Layout layout)
{
    constexpr std::size_t k_most_rows = 20;
    if (items.known().empty()) {
        return fmt::format("\n{}: {}\n", name, items ? "none" : "not reported");
    }
    auto const shown = layout.verbose ? items->size() : std::min(items->size(), k_most_rows);
    for (std::size_t i = 0; i < shown; ++i) {
        table.add(row_of((*items)[i]));
    }
    auto const more = items->size() - shown;
    return "\n" + table.render(layout) +
           (more > 0 ? fmt::format("… and {} more (--verbose lists all)\n", base::format_count(more)) : "");
}

std::vector<output::Cell> binding_row(topology::Binding const& binding)
{
    return {binding.source, binding.routing_key.empty() ? "-" : binding.routing_key,
            binding.arguments.empty() ? "" : line_of(binding.arguments)};
}

std::vector<output::Cell> consumer_row(management::Consumer const& consumer)
{
    auto const prefetch = consumer.prefetch > 0U ? base::format_count(*consumer.prefetch) : "-";
    return {consumer.tag, flow::client_address(consumer.connection), consumer.user,
            consumer.acknowledges ? prefetch : "auto-ack", consumer.is_waiting ? "waiting" : "active"};
}

} // namespace

std::string rate_text(base::Told<double> const& rate)
{
    return rate ? fmt::format("{:.{}f}", *rate, *rate == 0 || *rate >= 100 ? 0 : 1) : "-";
}

std::string statistics_lines(queues::Statistics const& statistics)
{
    std::string lines;
    if (statistics.memory) {
        lines = "  memory: " + base::format_size(*statistics.memory);
        lines += statistics.message_bytes ? ", message bodies: " + base::format_size(*statistics.message_bytes) : "";
        lines += "\n";
    }
    if (statistics.transient_messages > 0U) {
        lines += fmt::format("  not persistent: {}, which a restart of its node deletes\n",
                             base::counted(*statistics.transient_messages, "message"));
    }
    if (statistics.publish_rate) {
        lines += fmt::format("  per second: {} published, {} delivered, {} acknowledged\n",
                             rate_text(statistics.publish_rate), rate_text(statistics.deliver_rate),
                             rate_text(statistics.ack_rate));
    }
    return lines;
}

std::string details_page(queues::Details const& details, output::Layout layout)
{
    using output::Table;
    auto page = !details.settings                ? "\nsettings: not reported\n"
                : details.settings->keys.empty() ? "\nsettings: no policy and no arguments\n"
                                                 : "\n" + settings_table(*details.settings, layout);
    page += section_of("bindings", details.bindings,
                       Table({{.heading = "BOUND TO", .shrinkable = true, .wraps = true},
                              {.heading = "ROUTING KEY", .shrinkable = true, .wraps = true},
                              {.heading = "ARGUMENTS", .wraps = true}}),
                       binding_row, layout);
    return page + section_of("consumers", details.consumers,
                             Table({{.heading = "CONSUMER", .shrinkable = true},
                                    {.heading = "CLIENT"},
                                    Table::shared("USER"),
                                    {.heading = "PREFETCH", .align = output::Align::right},
                                    Table::shared("STATE")}),
                             consumer_row, layout);
}

ordered_json declared_queue_json(health::Queue const& queue)
{
    auto json = queue_json(queue);
    json["messages_unacknowledged"] = output::or_null<ordered_json>(queue.messages_unacknowledged);
    json["durable"] = queue.durable;
    json["policy"] = queue.policy;
    json["arguments"] = definition_json(queue.arguments);
    return json;
}

ordered_json statistics_json(queues::Statistics const& statistics)
{
    return {{"memory_bytes", output::or_null<ordered_json>(statistics.memory)},
            {"message_bytes", output::or_null<ordered_json>(statistics.message_bytes)},
            {"messages_transient", output::or_null<ordered_json>(statistics.transient_messages)},
            {"published_per_second", output::or_null<ordered_json>(statistics.publish_rate)},
            {"delivered_per_second", output::or_null<ordered_json>(statistics.deliver_rate)},
            {"acknowledged_per_second", output::or_null<ordered_json>(statistics.ack_rate)}};
}

ordered_json details_json(queues::Details const& details)
{
    auto json = statistics_json(details.statistics);
    json["settings"] = details.settings ? ordered_json::array() : nullptr;
    json["bindings"] = details.bindings ? ordered_json::array() : nullptr;
    json["consumer_details"] = details.consumers ? ordered_json::array() : nullptr;
    if (auto const& settings = details.settings) {
        for (auto const& key : settings->keys) {
            json["settings"].push_back({{"key", key.key},
                                        {"value", base::required_json<ordered_json>(key.at_queue)},
                                        {"origin", policy::origin_of(key, settings->effective)},
                                        {"unused", key.unused}});
        }
    }
    for (auto const& binding : details.bindings.known()) {
        json["bindings"].push_back({{"source", binding.source},
                                    {"routing_key", binding.routing_key},
                                    {"arguments", definition_json(binding.arguments)}});
    }
    for (auto const& consumer : details.consumers.known()) {
        json["consumer_details"].push_back({{"tag", consumer.tag},
                                            {"connection", consumer.connection},
                                            {"user", consumer.user},
                                            {"prefetch", output::or_null<ordered_json>(consumer.prefetch)},
                                            {"acknowledges", consumer.acknowledges},
                                            {"active", !consumer.is_waiting}});
    }
    return json;
}

} // namespace rmqha::cmd
