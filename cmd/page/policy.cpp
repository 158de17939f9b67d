#include "cmd/page/policy.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "output/table.hpp"
#include "policy/losses.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

namespace rmqha::cmd {

namespace {

using output::Style;
using policy::ChangeKind;
using policy::Policy;
using policy::PolicyDefinition;

char const* kind_name(policy::PolicyKind kind)
{
    return kind == policy::PolicyKind::policy ? "policy" : "operator policy";
}

std::string or_none(std::string const& text)
{
    return text.empty() ? "none" : text;
}

/// "max-length 10 -> 20" for each key that differs.
std::vector<std::string> differences(PolicyDefinition const& before, PolicyDefinition const& after)
{
    std::set<std::string> names;
    for (auto const* const side : {&before, &after}) {
        for (auto const& [name, value] : *side) {
            names.insert(name);
        }
    }
    std::vector<std::string> found;
    for (auto const& name : names) {
        auto const was = before.find(name);
        auto const is = after.find(name);
        if (was == before.end()) {
            found.push_back(fmt::format("+{} {}", name, plain_value(is->second)));
        } else if (is == after.end()) {
            found.push_back(fmt::format("-{} {}", name, plain_value(was->second)));
        } else if (was->second != is->second) {
            found.push_back(fmt::format("{} {} -> {}", name, plain_value(was->second), plain_value(is->second)));
        }
    }
    return found;
}

std::string change_line(policy::Change const& change)
{
    auto const& one = policy::subject(change);
    auto const name = fmt::format("{} \"{}\" in vhost \"{}\"", kind_name(one.kind), output::escaped(one.name),
                                  output::escaped(one.vhost));
    if (change.kind == ChangeKind::remove) {
        return fmt::format("delete {}\n", name);
    }
    if (change.kind == ChangeKind::make) {
        return fmt::format("create {}: pattern \"{}\", apply to {}, priority {}, {}\n", name,
                           output::escaped(one.pattern), one.apply_to, priority_text(one.priority),
                           output::escaped(line_of(one.definition)));
    }
    return fmt::format("change {}: {}\n", name, output::escaped(differences_text(change.before, change.after)));
}

std::string winners(policy::Effective const& effective)
{
    auto text = or_none(effective.policy);
    if (!effective.tied.empty()) {
        text = fmt::format("one of {}", fmt::join(effective.tied, ", "));
    }
    if (!effective.operator_policy.empty()) {
        text += " and " + (effective.operator_tied.empty()
                               ? effective.operator_policy
                               : fmt::format("one of {}", fmt::join(effective.operator_tied, ", ")));
    }
    return text;
}

std::string name_of(policy::Outcome const& one)
{
    return or_none(one.policy) + (one.operator_policy.empty() ? "" : " and " + one.operator_policy);
}

/// What changes at a queue. The broker takes any of tied policies, so each has its own answer, the harmless ones last.
std::string changes_text(policy::Effective const& before, policy::Effective const& after)
{
    auto const from = policy::outcomes_of(before);
    auto const to = policy::outcomes_of(after);
    bool const tied = from.size() > 1 || to.size() > 1;
    std::vector<std::string> parts;
    std::vector<std::string> harmless;
    for (auto const& is : to) {
        for (auto const& was : from) {
            auto const keys = fmt::format("{}", fmt::join(differences(was.definition, is.definition), ", "));
            auto const name = from.size() == 1 ? name_of(is) : fmt::format("{} -> {}", name_of(was), name_of(is));
            if (keys.empty()) {
                harmless.push_back(fmt::format("if {}: nothing", name));
            } else {
                parts.push_back(tied ? fmt::format("if {}: {}", name, keys) : keys);
            }
        }
    }
    if (parts.empty()) {
        return "only the policy name";
    }
    parts.insert(parts.end(), harmless.begin(), harmless.end());
    return fmt::format("{}", fmt::join(parts, "; "));
}

std::string queues_table(std::vector<policy::QueueChange> const& changes, output::Layout const& layout)
{
    output::Table table({output::Table::shared("VHOST"),
                         {"QUEUE", output::Align::left, true},
                         output::Table::shared("TYPE"),
                         {.heading = "POLICY", .wraps = true},
                         {.heading = "CHANGES", .wraps = true}});
    constexpr std::size_t k_most_equal = 5;
    using Row = std::array<std::string, 4>; // all but the queue's name
    std::vector<Row> rows;
    std::map<Row, std::size_t> counts;
    for (auto const& [queue, before, after] : changes) {
        auto const was = winners(before);
        auto const is = winners(after);
        ++counts[rows.emplace_back(Row{queue.vhost, queue.type, was == is ? was : fmt::format("{} -> {}", was, is),
                                       changes_text(before, after)})];
    }
    bool has_sums = false;
    for (std::size_t i = 0; i < rows.size(); ++i) {
        auto const& row = rows[i];
        auto& count = counts[row];
        if (count > k_most_equal && !layout.verbose) {
            table.add({row[0], base::counted(std::exchange(count, 0), "queue"), row[1], row[2], row[3]});
            has_sums = true;
        } else if (count > 0) {
            table.add({row[0], changes[i].queue.name, row[1], row[2], row[3]});
        }
    }
    return table.render(layout) + (has_sums ? "--verbose lists each queue\n" : "");
}

std::string gap_line(policy::Gap const& gap)
{
    auto const& queues = gap.queues;
    auto const where = queues.size() == 1 ? fmt::format("{} queue \"{}\"", gap.type, output::escaped(queues.front()))
                                          : fmt::format("{} {} queues", queues.size(), gap.type);
    auto const name = fmt::format("{} \"{}\"", kind_name(gap.policy.kind), output::escaped(gap.policy.name));
    auto const keys = fmt::format("{}", fmt::join(gap.keys, ", "));
    return gap.whole ? fmt::format("note: {} has no effect on {}, which {} not support {}\n", name, where,
                                   queues.size() == 1 ? "does" : "do", keys)
                     : fmt::format("note: {} of {} has no effect on {}\n", keys, name, where);
}

std::string loss_line(policy::Loss const& loss)
{
    auto const queue = fmt::format("{} \"{}\"", loss.of_stream ? "stream" : "queue", output::escaped(loss.queue));
    if (loss.at_once) {
        return fmt::format("drops  {} of {}: {} {}\n", policy::amount_text(loss), queue, loss.key, loss.limit);
    }
    auto const time = base::format_duration(base::milliseconds(std::stoll(loss.limit)));
    if (loss.is_unused) {
        return fmt::format("drops  {} with {}, unless it is used within {}\n", policy::amount_text(loss), queue, time);
    }
    return loss.key == "expires"
               ? fmt::format("note: {} has messages, and will be deleted after {} without use\n", queue, time)
               : fmt::format("note: {} keeps its messages, and new ones will expire after {}\n", queue, time);
}

std::string losses_lines(std::vector<policy::Loss> const& losses)
{
    constexpr std::size_t k_most = 10;
    std::string text;
    for (std::size_t i = 0; i < std::min(losses.size(), k_most); ++i) {
        text += loss_line(losses[i]);
    }
    return losses.size() <= k_most ? text
                                   : text + fmt::format("and {} more queues lose messages\n", losses.size() - k_most);
}

} // namespace

std::string plain_value(std::string const& json)
{
    auto const value = base::parsed_json<nlohmann::json>(json);
    return value.is_string() ? value.get<std::string>() : json;
}

std::string line_of(PolicyDefinition const& definition)
{
    std::vector<std::string> parts;
    for (auto const& [key, value] : definition) {
        parts.push_back(key + " " + (plain_value(value).empty() ? value : plain_value(value)));
    }
    return parts.empty() ? "nothing" : fmt::format("{}", fmt::join(parts, ", "));
}

std::string priority_text(double priority)
{
    return fmt::format("{}", priority);
}

std::string differences_text(Policy const& before, Policy const& after)
{
    auto parts = differences(before.definition, after.definition);
    if (before.pattern != after.pattern) {
        parts.push_back(fmt::format("pattern \"{}\" -> \"{}\"", before.pattern, after.pattern));
    }
    if (before.apply_to != after.apply_to) {
        parts.push_back(fmt::format("apply to {} -> {}", before.apply_to, after.apply_to));
    }
    if (before.priority != after.priority) {
        parts.push_back(
            fmt::format("priority {} -> {}", priority_text(before.priority), priority_text(after.priority)));
    }
    return fmt::format("{}", fmt::join(parts, ", "));
}

output::List policy_list(std::vector<Policy> const& policies)
{
    output::List list({{"vhost", output::Table::shared("VHOST")},
                       {"name", {"NAME", output::Align::left, true}},
                       {"kind", output::Table::shared("KIND")},
                       {"priority", {"PRIORITY", output::Align::right}},
                       {"apply-to", output::Table::shared("APPLY TO")},
                       {"pattern", {.heading = "PATTERN", .wraps = true}},
                       {"definition", {.heading = "DEFINITION", .wraps = true}}});
    for (auto const& one : policies) {
        list.add({one.vhost, one.name, one.kind == policy::PolicyKind::policy ? "policy" : "operator",
                  output::Field::number(priority_text(one.priority), priority_text(one.priority)), one.apply_to,
                  one.pattern, line_of(one.definition)});
    }
    return list;
}

std::string policy_page(Policy const& one)
{
    auto page = fmt::format("{} \"{}\"\n", kind_name(one.kind), output::escaped(one.name));
    auto const add = [&page](std::string const& name, std::string const& value) {
        page += fmt::format("  {:<10}{}\n", name, output::escaped(value));
    };
    add("vhost", one.vhost);
    add("pattern", one.pattern);
    add("apply to", one.apply_to);
    add("priority", priority_text(one.priority));
    for (auto const& [key, value] : one.definition) {
        page += fmt::format("    {} = {}\n", output::escaped(key), output::escaped(plain_value(value)));
    }
    return page;
}

std::string plan_page(policy::Plan const& plan, output::Layout const& layout)
{
    if (plan.empty()) {
        return "nothing to change\n";
    }
    std::string page;
    for (auto const& change : plan.changes) {
        page += change_line(change);
    }
    page += losses_lines(plan.losses);
    for (auto const& gap : plan.gaps) {
        page += gap_line(gap);
    }
    if (plan.queues.empty()) {
        return page + "no queue changes\n";
    }
    page += fmt::format("{} queue{}:\n\n", plan.queues.size(), plan.queues.size() == 1 ? " changes" : "s change");
    return page + queues_table(plan.queues, layout);
}

} // namespace rmqha::cmd
