#include "cmd/monitor/usage_page.hpp"

#include "cmd/page/parts.hpp"

#include "base/units.hpp"
#include "flow/phrases.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "output/sparkline.hpp"
#include "output/table.hpp"
#include "output/text.hpp"
#include "usage/causes.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using nlohmann::ordered_json;

/// The largest by a measure, without those that have none of it.
template <typename Item, typename Measure>
std::vector<Item> largest(std::vector<Item> items, std::size_t rows, Measure const& measure)
{
    std::erase_if(items, [&](Item const& one) { return !(std::invoke(measure, one) > 0); });
    std::ranges::stable_sort(items, std::greater(), measure);
    items.resize(std::min(items.size(), rows));
    return items;
}

std::uint64_t memory_of(usage::Queue const& queue)
{
    return queue.memory.lower_bound() + queue.ram_bytes.lower_bound();
}

double load_of(usage::Queue const& queue)
{
    return queue.published + queue.delivered;
}

double traffic_of(usage::Client const& client)
{
    return client.received + client.sent;
}

std::uint64_t count_of(usage::Client const& client)
{
    return client.connections + client.channels.lower_bound();
}

struct Bar {
    std::string name;
    double amount = 0;
    std::string figure{};
};

std::string bars(std::string const& heading, std::vector<Bar> const& rows, output::Layout layout)
{
    constexpr int k_bar_width = 16;
    output::Table table({{.heading = heading, .shrinkable = true}, {"", output::Align::right}, {""}});
    for (auto const& row : rows) {
        table.add({row.name, row.figure, output::bar(row.amount / rows.front().amount, k_bar_width)});
    }
    return rows.empty() ? "" : "\n" + table.render(layout);
}

std::string usage_line(std::string const& text, output::Layout layout)
{
    return wrapped(output::escaped(text), layout.width, 2) + "\n";
}

std::string size_text(base::Told<std::uint64_t> const& bytes)
{
    return bytes ? base::format_size(*bytes) : "?";
}

std::string reported_count(base::Told<std::uint64_t> const& count)
{
    return count ? base::format_count(*count) : "?";
}

std::string node_section(UsageReport const& report, usage::Node const& node, output::Layout layout)
{
    bool const is_hard = node.has_lower_hard_limit;
    auto const memory_limit =
        is_hard && node.hard_memory_limit ? base::Told<std::uint64_t>(*node.hard_memory_limit) : node.memory_limit;
    auto text = usage_line(fmt::format("{}: memory {} of {}{}; disk {} free, alarm at {}; {} of {} descriptors",
                                       node.name, size_text(node.memory_used), size_text(memory_limit),
                                       is_hard ? ", at which it is killed" : "", size_text(node.disk_free),
                                       size_text(node.disk_limit), reported_count(node.fds_used),
                                       reported_count(node.fds_total)),
                           layout);
    std::vector<Bar> rows;
    for (auto const& share : largest(usage::memory_categories(node), SIZE_MAX, &usage::Share::bytes)) {
        rows.push_back({share.name, static_cast<double>(share.bytes), base::format_size(share.bytes)});
    }
    text += bars("MEMORY", rows, layout);
    auto const add = [&](std::vector<usage::Cause> const& causes, bool is_short, auto const& amount) {
        for (auto const& cause : causes) {
            bool const is_first = &cause == &causes.front();
            text += (is_first ? "\n" : "") +
                    usage_line(fmt::format("about {}: {}", amount(cause.amount), cause.text), layout);
            text += is_first && is_short ? next_step_lines(cause.remedy.reaching(report.reach), layout.width) : "";
        }
    };
    auto const is_half_used = [](auto const& used, auto const& limit) { return used && limit && 2 * *used >= *limit; };
    add(usage::memory_causes(report.facts, node.name), is_half_used(node.memory_used, memory_limit), base::format_size);
    if (is_hard && is_half_used(node.memory_used, memory_limit)) {
        text += usage_line("If it is in a container, run RabbitMQ's tools elsewhere: they could get it killed there.",
                           layout);
    }
    add(usage::descriptor_causes(report.facts, node.name), is_half_used(node.fds_used, node.fds_total),
        [](std::uint64_t amount) { return base::counted(amount, "descriptor"); });
    return text + "\n";
}

std::string queue_sections(UsageReport const& report, output::Layout layout)
{
    auto const section = [&](char const* heading, auto const& measure, auto const& figure) {
        std::vector<Bar> rows;
        for (auto const& queue : largest(report.facts.queues, report.rows, measure)) {
            rows.push_back({queue.key.first == "/" ? queue.key.second : queue.key.first + "/" + queue.key.second,
                            static_cast<double>(measure(queue)), figure(queue)});
        }
        return bars(heading, rows, layout);
    };
    auto text = section("QUEUES BY MEMORY", memory_of, [](usage::Queue const& queue) {
        return fmt::format("{} ready, {} unacked, {}", reported_count(queue.ready),
                           reported_count(queue.unacknowledged), base::format_size(memory_of(queue)));
    });
    text += section("QUEUES BY DISK", usage::disk_bytes, [](usage::Queue const& queue) {
        return queue.type == "stream" ? base::counted(*queue.segments, "segment") : size_text(queue.bytes);
    });
    text += section("QUEUES BY LOAD", load_of, [](usage::Queue const& queue) {
        return fmt::format("{} in, {} out", flow::rate_text(queue.published), flow::rate_text(queue.delivered));
    });
    std::vector<Bar> rows;
    for (auto const& family : largest(usage::unused_families(report.facts), report.rows, &usage::Family::count)) {
        rows.push_back({(family.vhost == "/" ? "" : family.vhost + "/") + family.prefix + "*",
                        static_cast<double>(family.count),
                        fmt::format("{}, {}", base::counted(family.count, "queue"), base::format_size(family.memory))});
    }
    return text + bars("QUEUES WITHOUT CONSUMERS", rows, layout);
}

std::string client_sections(UsageReport const& report, output::Layout layout)
{
    auto const section = [&](char const* heading, auto const& measure, auto const& figure) {
        std::vector<Bar> rows;
        for (auto const& client : largest(report.facts.clients, report.rows, measure)) {
            rows.push_back({fmt::format("{} on {}{}", client.user, client.host,
                                        report.facts.nodes.size() > 1 ? " at " + client.node : ""),
                            static_cast<double>(measure(client)), figure(client)});
        }
        return bars(heading, rows, layout);
    };
    auto const rate = [](double bytes) { return base::format_size(static_cast<std::uint64_t>(bytes)) + "/s"; };
    auto text = section("CLIENTS BY CONNECTIONS", count_of, [](usage::Client const& client) {
        return fmt::format("{}, with {}", base::format_count(client.connections),
                           client.channels ? base::counted(*client.channels, "channel") : "? channels");
    });
    text += section("CLIENTS BY TRAFFIC", traffic_of, [&](usage::Client const& client) {
        return fmt::format("{} in, {} out", rate(client.received), rate(client.sent));
    });
    if (auto const& churn = report.facts.churn; report.facts.opened >= 1.0) {
        text +=
            "\n" +
            usage_line(
                fmt::format("new connections: {}{}", flow::rate_text(*report.facts.opened),
                            churn ? fmt::format(R"(, most of them by user "{}" on {})", churn->user, churn->host) : ""),
                layout);
    }
    return text;
}

ordered_json causes_json(std::vector<usage::Cause> const& causes, base::Reach const& reach)
{
    auto list = ordered_json::array();
    for (auto const& cause : causes) {
        list.push_back({{"kind", cause.kind},
                        {"amount", cause.amount},
                        {"text", cause.text},
                        {"remedy", cause.remedy.reaching(reach)}});
    }
    return list;
}

ordered_json node_json(UsageReport const& report, usage::Node const& node)
{
    auto categories = ordered_json::array();
    for (auto const& share : usage::memory_categories(node)) {
        categories.push_back({{"name", share.name}, {"bytes", share.bytes}});
    }
    return {{"name", node.name},
            {"running", node.running},
            {"memory_used_bytes", output::or_null<ordered_json>(node.memory_used)},
            {"memory_limit_bytes", output::or_null<ordered_json>(node.memory_limit)},
            {"memory_hard_limit_bytes", output::or_null<ordered_json>(node.hard_memory_limit)},
            {"disk_free_bytes", output::or_null<ordered_json>(node.disk_free)},
            {"disk_limit_bytes", output::or_null<ordered_json>(node.disk_limit)},
            {"file_descriptors_used", output::or_null<ordered_json>(node.fds_used)},
            {"file_descriptors_total", output::or_null<ordered_json>(node.fds_total)},
            {"memory", categories},
            {"memory_causes", causes_json(usage::memory_causes(report.facts, node.name), report.reach)},
            {"descriptor_causes", causes_json(usage::descriptor_causes(report.facts, node.name), report.reach)}};
}

} // namespace

std::string usage_page(UsageReport const& report, output::Layout layout)
{
    std::string page;
    for (auto const& node : report.facts.nodes) {
        page += node.running ? node_section(report, node, layout) : "";
    }
    page.resize(page.size() - (page.empty() ? 0 : 1));
    page += queue_sections(report, layout) + client_sections(report, layout) + (report.facts.gaps.empty() ? "" : "\n");
    for (auto const& gap : report.facts.gaps) {
        page += usage_line("not known: " + gap, layout);
    }
    return page;
}

ordered_json usage_json(UsageReport const& report)
{
    auto const& facts = report.facts;
    auto const list = [](auto const& items, auto const& json_of) {
        auto all = ordered_json::array();
        std::ranges::transform(items, std::back_inserter(all), json_of);
        return all;
    };
    auto const queues = [&](auto const& measure) {
        return list(largest(facts.queues, report.rows, measure), [](usage::Queue const& queue) -> ordered_json {
            return {
                {"vhost", queue.key.first},
                {"name", queue.key.second},
                {"type", queue.type},
                {"nodes", queue.nodes},
                {"ready", output::or_null<ordered_json>(queue.ready)},
                {"unacknowledged", output::or_null<ordered_json>(queue.unacknowledged)},
                {"memory_bytes", queue.memory ? ordered_json(memory_of(queue)) : ordered_json()},
                {"disk_bytes", queue.bytes || queue.segments ? ordered_json(usage::disk_bytes(queue)) : ordered_json()},
                {"published_per_second", queue.published},
                {"delivered_per_second", queue.delivered}};
        });
    };
    auto const clients = [&](auto const& measure) {
        return list(largest(facts.clients, report.rows, measure), [](usage::Client const& client) -> ordered_json {
            return {{"user", client.user},
                    {"host", client.host},
                    {"node", client.node},
                    {"connections", client.connections},
                    {"channels", output::or_null<ordered_json>(client.channels)},
                    {"received_bytes_per_second", client.received},
                    {"sent_bytes_per_second", client.sent}};
        });
    };
    return output::document(
        {{"nodes", list(facts.nodes, [&](usage::Node const& node) { return node_json(report, node); })},
         {"queues_by_memory", queues(memory_of)},
         {"queues_by_disk", queues(usage::disk_bytes)},
         {"queues_by_load", queues(load_of)},
         {"unused_families", list(largest(usage::unused_families(facts), report.rows, &usage::Family::count),
                                  [](usage::Family const& family) -> ordered_json {
                                      return {{"vhost", family.vhost},
                                              {"prefix", family.prefix},
                                              {"queues", family.count},
                                              {"memory_bytes", family.memory}};
                                  })},
         {"clients_by_connections", clients(count_of)},
         {"clients_by_traffic", clients(traffic_of)},
         {"new_connections_per_second", output::or_null<ordered_json>(facts.opened)},
         {"opens_most",
          facts.churn ? ordered_json{{"user", facts.churn->user}, {"host", facts.churn->host}} : ordered_json()},
         {"not_known", facts.gaps}});
}

} // namespace rmqha::cmd
