#include "cmd/queue/inspect_page.hpp"

#include "cmd/queue/account_page.hpp"
#include "cmd/queue/reading.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "messaging/envelope.hpp"
#include "messaging/property_names.hpp"
#include "output/json.hpp"
#include "output/table.hpp"
#include "transfer/scan.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace rmqha::cmd {

namespace {

using transfer::Groups;
using transfer::Summary;
using Age = std::optional<std::chrono::seconds>;

constexpr std::array k_age_classes{"under 1m", "1m to 1h", "1h to 1d", "1d to 7d", "over 7d"};
static_assert(k_age_classes.size() == Summary::Ages{}.size());

std::string age_text(Age age)
{
    return !age ? "-" : age->count() == 0 ? "0s" : base::format_duration(*age);
}

nlohmann::ordered_json age_json(Age age)
{
    return age ? nlohmann::ordered_json(base::milliseconds(*age).count()) : nlohmann::ordered_json(nullptr);
}

std::string heading_of(transfer::MessageField const& field)
{
    auto heading = field.name();
    auto const end = std::find(heading.begin(), heading.end(), '.'); // a header's name keeps its case
    std::transform(heading.begin(), end, heading.begin(), [](unsigned char c) { return std::toupper(c); });
    return output::escaped(heading);
}

std::string groups_table(Groups const& groups, output::Layout layout)
{
    constexpr std::size_t k_most_rows = 20;
    std::vector<output::Table::Column> columns;
    for (auto const& field : groups.fields()) {
        columns.push_back({heading_of(field), output::Align::left, true});
    }
    for (auto const* const heading : {"MESSAGES", "OLDEST", "NEWEST"}) {
        columns.push_back({heading, output::Align::right});
    }
    output::Table table(columns);
    auto others = groups.others();
    std::size_t rows = 0;
    for (auto const& group : groups.largest_first()) {
        if (++rows > k_most_rows) {
            others += group.messages;
            continue;
        }
        std::vector<output::Cell> row;
        for (auto const& value : group.key) {
            row.push_back(value ? output::Cell(value->empty() ? "\"\"" : *value)
                                : output::Cell("-", output::Style::faint));
        }
        row.insert(row.end(), {base::format_count(group.messages), age_text(group.oldest), age_text(group.newest)});
        table.add(row);
    }
    return "\n" + table.render(layout) +
           (others > 0 ? fmt::format("and {} with other values\n", base::counted(others, "message")) : "");
}

std::string ages_table(Summary const& summary, output::Layout layout)
{
    if (summary.without_age() == summary.messages()) {
        return "\nAges are not known: no message has a timestamp or an x-death header.\n";
    }
    output::Table table({{"AGE"}, {"MESSAGES", output::Align::right}});
    for (std::size_t i = 0; i < k_age_classes.size(); ++i) {
        if (summary.ages().at(i) > 0) {
            table.add({k_age_classes.at(i), base::format_count(summary.ages().at(i))});
        }
    }
    if (summary.without_age() > 0) {
        table.add({"not known", base::format_count(summary.without_age())});
    }
    return "\n" + table.render(layout);
}

std::string sample_text(transfer::Sample const& sample, output::Layout layout)
{
    constexpr int k_widest = 200;
    auto const& delivery = sample.delivery;
    auto text = fmt::format("\nmessage {}, {}", base::format_count(sample.number), base::format_size(sample.size));
    if (auto const& death = sample.death) {
        text +=
            output::escaped(death->queue.empty() ? fmt::format(R"(, {} after it was published to exchange "{}")",
                                                               death->reason, death->exchange)
                                                 : fmt::format(R"(, died in "{}": {})", death->queue, death->reason));
        text += death->count > 1 ? fmt::format(" {} times", *death->count) : "";
    }
    text += sample.age ? fmt::format(", age {}\n", age_text(sample.age)) : "\n";
    auto const add = [&](std::string_view name, std::string const& value) {
        text += output::cut(output::escaped(fmt::format("  {}: {}", name, value)), std::min(layout.width, k_widest));
        text += '\n';
    };
    add("routing-key", delivery.routing_key);
    if (sample.death && sample.death->routing_keys.front() != delivery.routing_key) {
        add("original-routing-key", sample.death->routing_keys.front());
    }
    for (auto const& property : messaging::k_text_properties) {
        if (auto const& value = delivery.properties.*property.member) {
            add(transfer::folded(property.name), *value);
        }
    }
    for (auto const& [name, value] : delivery.properties.headers) {
        if (name != "x-death" && !name.starts_with("x-first-death-") && !name.starts_with("x-last-death-")) {
            add("header." + name, transfer::text_of(value));
        }
    }
    add("body", delivery.body);
    return text;
}

std::string headline_of(Inspection const& inspection)
{
    auto const& facts = inspection.facts;
    auto const& summary = inspection.summary;
    auto const& tally = inspection.scan.tally;
    auto text = output::escaped(fmt::format(R"(queue "{}" in vhost "{}": )", facts.queue.name, facts.vhost));
    text += inspection.where.empty() ? base::counted(summary.messages(), "message")
                                     : fmt::format("{} of {} selected", base::format_count(summary.messages()),
                                                   base::counted(tally.read, "message"));
    if (!facts.is_stream() && tally.read < facts.ready) {
        text += fmt::format(" (it had {})", base::format_count(facts.ready));
    }
    if (summary.messages() > 0) {
        text += fmt::format(", {}, {}", base::format_size(summary.body_bytes()),
                            summary.dead_letters() == 0 ? "no dead letters"
                                                        : base::counted(summary.dead_letters(), "dead letter"));
    }
    return text + "\n";
}

/// `names` are the keys of the group's values.
nlohmann::ordered_json groups_json(Groups const& groups, std::vector<char const*> const& names)
{
    auto list = nlohmann::ordered_json::array();
    for (auto const& group : groups.largest_first()) {
        nlohmann::ordered_json json;
        for (std::size_t i = 0; i < names.size(); ++i) {
            auto const& value = group.key.at(i);
            json[names[i]] = value ? nlohmann::ordered_json(*value) : nlohmann::ordered_json(nullptr);
        }
        json["messages"] = group.messages;
        json["oldest_ms"] = age_json(group.oldest);
        json["newest_ms"] = age_json(group.newest);
        list.push_back(json);
    }
    return {{"groups", list}, {"other_messages", groups.others()}};
}

nlohmann::ordered_json sample_json(transfer::Sample const& sample)
{
    auto const& delivery = sample.delivery;
    auto const envelope = messaging::write_envelope({.exchange = delivery.exchange,
                                                     .routing_key = delivery.routing_key,
                                                     .properties = delivery.properties,
                                                     .body = delivery.body});
    return {{"number", sample.number},
            {"body_bytes", sample.size},
            {"body_cut", sample.size > delivery.body.size()},
            {"age_ms", age_json(sample.age)},
            {"message", base::parsed_json<nlohmann::ordered_json>(envelope)}};
}

} // namespace

std::string inspection_page(Inspection const& inspection, output::Layout layout)
{
    auto const& summary = inspection.summary;
    auto page = headline_of(inspection);
    if (summary.messages() == 0) {
        return page;
    }
    if (summary.dead_letters() > 0) {
        page += groups_table(summary.causes(), layout);
    }
    for (auto const& groups : summary.chosen()) {
        page += groups_table(groups, layout);
    }
    page += ages_table(summary, layout);
    for (auto const& sample : summary.samples()) {
        page += sample_text(sample, layout);
    }
    return page;
}

nlohmann::ordered_json inspection_json(Inspection const& inspection)
{
    auto const& summary = inspection.summary;
    auto const& scan = inspection.scan;
    auto by = nlohmann::ordered_json::object();
    for (auto const& groups : summary.chosen()) {
        by[groups.fields().front().name()] = groups_json(groups, {"value"});
    }
    auto ages = nlohmann::ordered_json::array();
    for (std::size_t i = 0; i < summary.ages().size(); ++i) {
        auto const limit = i < Summary::k_age_limits.size() ? Age(Summary::k_age_limits.at(i)) : std::nullopt;
        ages.push_back({{"under_ms", age_json(limit)}, {"messages", summary.ages().at(i)}});
    }
    auto samples = nlohmann::ordered_json::array();
    for (auto const& sample : summary.samples()) {
        samples.push_back(sample_json(sample));
    }
    return output::document({{"vhost", inspection.facts.vhost},
                             {"queue", inspection.facts.queue.name},
                             {"where", inspection.where},
                             {"read", scan.tally.read},
                             {"complete", scan.has_read_all() && scan.unreadable == 0},
                             {"account", account_json(scan.account)},
                             {"unreadable", scan.unreadable},
                             {"in_use", scan.in_use},
                             {"at_delivery_limit", scan.dropped.messages},
                             {"safety_copy", safety_copy_json(scan.dropped)},
                             {"messages", summary.messages()},
                             {"body_bytes", summary.body_bytes()},
                             {"dead_letters", summary.dead_letters()},
                             {"causes", groups_json(summary.causes(), {"origin", "reason"})},
                             {"by", by},
                             {"ages", ages},
                             {"without_age", summary.without_age()},
                             {"samples", samples}});
}

} // namespace rmqha::cmd
