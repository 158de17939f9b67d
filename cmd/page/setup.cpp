#include "cmd/page/setup.hpp"

#include "cmd/cli/differences.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "output/table.hpp"
#include "output/text.hpp"
#include "policy/requests.hpp"
#include "setup/form.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <set>

namespace rmqha::cmd {

namespace {

using nlohmann::ordered_json;
using setup::Change;

bool is_password(std::string const& field)
{
    return field == "password_hash" || field == "hashing_algorithm";
}

/// "type "direct" -> "topic"".
std::string field_text(setup::FieldChange const& field)
{
    auto const shown = [](std::string const& value) { return value.empty() ? "unset" : value; };
    return fmt::format("{} {} -> {}", field.name, shown(field.before), shown(field.after));
}

std::string fields_text(std::vector<setup::FieldChange> const& fields)
{
    std::vector<std::string> parts;
    bool password = false;
    for (auto const& field : fields) {
        if (is_password(field.name)) {
            password = true;
        } else {
            parts.push_back(field_text(field));
        }
    }
    if (password) {
        parts.emplace_back("password");
    }
    return fmt::format("{}", fmt::join(parts, ", "));
}

std::string counted(std::optional<std::uint64_t> number, char const* one)
{
    return number ? base::counted(*number, one) : fmt::format("unknown number of {}s", one);
}

std::string messages_text(topology::Count const& count)
{
    return (count.number && !count.exact ? "about " : "") + counted(count.number, "message");
}

std::string change_line(Change const& change, std::string const& usage, bool color)
{
    constexpr std::array k_styles{output::Style::good, output::Style::warning, output::Style::bad, output::Style::bad};
    auto const word =
        fmt::format("{:<6}", change.action == setup::Action::make ? "create" : action_word(change.action));
    auto line = output::styled(word, k_styles.at(static_cast<std::size_t>(change.action)), color) + " " +
                output::escaped(title_of(subject(change)));
    auto const fields = fields_text(change.fields);
    line += fields.empty() ? "" : ": " + output::escaped(fields);
    line += usage.empty() ? "" : fmt::format(" ({})", usage);
    return line + "\n";
}

setup::Action action_of(policy::ChangeKind kind)
{
    return kind == policy::ChangeKind::make     ? setup::Action::make
           : kind == policy::ChangeKind::change ? setup::Action::change
                                                : setup::Action::remove;
}

std::string policy_fields_text(policy::Change const& change)
{
    return change.kind == policy::ChangeKind::change ? differences_text(change.before, change.after) : "";
}

/// How often something is done.
using Counts = std::array<std::size_t, 4>;

/// "3 to make, 1 to delete"; each format says it with a number.
std::string summary_of(Counts const& counts, std::array<char const*, 4> const& formats, std::size_t obstacles,
                       std::size_t failures = 0)
{
    std::vector<std::string> parts;
    for (std::size_t i = 0; i < counts.size(); ++i) {
        if (counts.at(i) > 0) {
            parts.push_back(base::format_count(counts.at(i)) + " " + formats.at(i));
        }
    }
    if (obstacles > 0) {
        parts.push_back(base::format_count(obstacles) + " skipped");
    }
    if (failures > 0) {
        parts.push_back(base::format_count(failures) + " failed");
    }
    return parts.empty() ? "nothing to change\n" : fmt::format("{}\n", fmt::join(parts, ", "));
}

std::string obstacles_text(setup::Plan const& plan, bool color)
{
    std::string text;
    for (auto const& obstacle : plan.obstacles) {
        text += output::styled("skip", output::Style::warning, color) + "   " +
                output::escaped(fmt::format("{}: {}", obstacle.object, obstacle.reason)) + "\n       " +
                output::escaped(obstacle.way.text()) + "\n";
    }
    return text;
}

/// "keep   3 bindings, 1 exchange: ..."; empty when nothing is lost.
std::string lost_line(setup::Plan const& plan)
{
    std::map<setup::Kind, std::size_t> counts;
    for (auto const& object : plan.lost) {
        ++counts[object.id.kind];
    }
    std::vector<std::string> parts;
    parts.reserve(counts.size());
    for (auto const& [kind, count] : counts) {
        parts.push_back(base::counted(count, setup::form_of(kind).word));
    }
    return parts.empty() ? ""
                         : fmt::format("keep   {}: deleted along the way, then restored\n", fmt::join(parts, ", "));
}

} // namespace

char const* action_word(setup::Action action)
{
    constexpr std::array k_words{"make", "change", "replace", "delete"};
    return k_words.at(static_cast<std::size_t>(action));
}

std::string usage_text(Change const& change)
{
    if (change.closes_connections) { // the broker counts a connection only after some seconds
        return change.connections > 0U ? "closes " + counted(change.connections, "connection")
                                       : "closes its connections";
    }
    if (!is_deletion(change)) {
        return "";
    }
    switch (change.before.id.kind) {
    case setup::Kind::queue:
        return messages_text(change.messages) + ", " + counted(change.connections, "consumer");
    case setup::Kind::vhost:
        return messages_text(change.messages) + ", " + counted(change.connections, "connection");
    case setup::Kind::user:
        return counted(change.connections, "connection");
    default:
        return "";
    }
}

std::string deletions_text(setup::SetupComparison const& compared)
{
    constexpr std::size_t k_most = 5;
    std::vector<setup::Change const*> deletions;
    for (auto const& change : compared.plan.changes) {
        if (is_deletion(change)) {
            deletions.push_back(&change);
        }
    }
    auto const is_unknown = [](setup::Change const* change) {
        auto const kind = change->before.id.kind;
        return !change->messages.number && (kind == setup::Kind::queue || kind == setup::Kind::vhost);
    };
    std::ranges::stable_sort(deletions, std::greater(), [&](setup::Change const* change) {
        return std::pair(is_unknown(change), change->messages.lower_bound());
    });
    std::vector<std::string> names;
    std::size_t count = 0;
    std::uint64_t more_messages = 0;
    bool more_unknown = false;
    for (auto const* const change : deletions) {
        if (++count <= k_most) {
            auto const usage = usage_text(*change);
            names.push_back(title_of(change->before.id) + (usage.empty() ? "" : fmt::format(" ({})", usage)));
        } else {
            more_messages += change->messages.lower_bound();
            more_unknown = more_unknown || is_unknown(change);
        }
    }
    for (auto const& change : compared.policies.changes) {
        if (change.kind == policy::ChangeKind::remove && ++count <= k_most) {
            names.push_back(policy::title_of(change.before));
        }
    }
    auto text = count == 0 ? "" : fmt::format("delete {}", fmt::join(names, ", "));
    text += count > k_most ? " and " + base::counted(count - k_most, "other object") : "";
    if (more_unknown || more_messages > 0) {
        text +=
            fmt::format(" ({})", more_unknown ? "unknown number of messages" : base::counted(more_messages, "message"));
    }
    return text;
}

std::string setup_page(setup::SetupComparison const& compared, std::vector<topology::Difference> const& objections,
                       output::Layout const& layout)
{
    std::string page;
    Counts counts{};
    for (auto const& change : compared.plan.changes) {
        page += change_line(change, usage_text(change), layout.color);
        ++counts.at(static_cast<std::size_t>(change.action));
    }
    for (auto const& change : compared.policies.changes) {
        ++counts.at(static_cast<std::size_t>(action_of(change.kind)));
    }
    page += lost_line(compared.plan) + obstacles_text(compared.plan, layout.color);
    if (!compared.policies.empty()) {
        page += plan_page(compared.policies, layout);
    }
    if (auto const& differences = compared.consequences.differences; !differences.empty()) {
        page += differences_page(differences, objections, layout) + "\n";
    }
    constexpr std::array k_formats{"to create", "to change", "to replace", "to delete"};
    return page + summary_of(counts, k_formats, compared.plan.obstacles.size());
}

std::string setup_diff_page(setup::SetupComparison const& compared, std::string const& first, std::string const& second)
{
    std::string page;
    auto const add = [&](std::string const& title, setup::Action action, std::string const& fields) {
        auto const only_in = "only in " + (action == setup::Action::make ? second : first);
        page +=
            output::escaped(fmt::format("{}: {}", title, action == setup::Action::change ? fields : only_in)) + "\n";
    };
    for (auto const& change : compared.plan.changes) {
        add(title_of(subject(change)), change.action, fields_text(change.fields));
    }
    for (auto const& change : compared.policies.changes) {
        add(policy::title_of(policy::subject(change)), action_of(change.kind), policy_fields_text(change));
    }
    return page.empty() ? "no differences\n" : page;
}

std::string setup_done_page(setup::SetupComparison const& compared, std::vector<setup::Refusal> const& refusals,
                            output::Layout const& layout)
{
    constexpr std::array k_words{"created", "changed", "replaced", "deleted"};
    std::set<std::string> refused;
    std::ranges::transform(refusals, std::inserter(refused, refused.end()), &setup::Refusal::object);
    std::string page;
    Counts counts{};
    auto const add = [&](std::string const& title, setup::Action action, std::string const& what) {
        if (!refused.contains(title)) {
            auto const place = static_cast<std::size_t>(action);
            page +=
                output::escaped(fmt::format("{}: {}{}{}", title, k_words.at(place), what.empty() ? "" : " ", what)) +
                "\n";
            ++counts.at(place);
        }
    };
    for (auto const& change : compared.plan.changes) {
        add(title_of(subject(change)), change.action, fields_text(change.fields));
    }
    for (auto const& change : compared.policies.changes) {
        add(policy::title_of(policy::subject(change)), action_of(change.kind), policy_fields_text(change));
    }
    if (std::ranges::count(page, '\n') == 1 && compared.plan.obstacles.empty() && refused.empty()) {
        return page;
    }
    page += obstacles_text(compared.plan, layout.color);
    return page + summary_of(counts, k_words, compared.plan.obstacles.size(), refused.size());
}

ordered_json setup_json(setup::SetupComparison const& compared, std::vector<topology::Difference> const& objections)
{
    auto const or_null = [](std::optional<std::uint64_t> number) {
        return number ? ordered_json(*number) : ordered_json();
    };
    auto const value = [](std::string const& text) {
        return text.empty() ? ordered_json() : base::required_json<ordered_json>(text);
    };
    ordered_json json{{"changes", ordered_json::array()}, {"obstacles", ordered_json::array()}};
    for (auto const& change : compared.plan.changes) {
        auto const& id = subject(change);
        ordered_json one{{"action", action_word(change.action)},
                         {"kind", setup::form_of(id.kind).word},
                         {"vhost", id.vhost.empty() ? ordered_json() : ordered_json(id.vhost)},
                         {"names", id.names},
                         {"fields", ordered_json::array()}};
        for (auto const& field : change.fields) {
            bool const secret = is_password(field.name);
            one["fields"].push_back({{"name", field.name},
                                     {"before", secret ? ordered_json() : value(field.before)},
                                     {"after", secret ? ordered_json() : value(field.after)}});
        }
        if (is_deletion(change)) {
            one["messages"] = or_null(change.messages.number);
            one["messages_exact"] = change.messages.number && change.messages.exact;
        }
        if (is_deletion(change) || change.closes_connections) {
            one["connections"] = or_null(change.connections);
        }
        json["changes"].push_back(std::move(one));
    }
    for (auto const& obstacle : compared.plan.obstacles) {
        json["obstacles"].push_back({{"object", obstacle.object}, {"reason", obstacle.reason}, {"way", obstacle.way}});
    }
    json["unchanged"] = compared.plan.unchanged;
    json["not_in_files"] = compared.plan.not_in_files.size() + compared.policies_not_in_files;
    json["policies"] = plan_json(compared.policies);
    json["restored"] = ordered_json::array();
    for (auto const& object : compared.plan.lost) {
        json["restored"].push_back(title_of(object.id));
    }
    json["differences"] = differences_json(compared.consequences.differences, objections);
    return json;
}

} // namespace rmqha::cmd
