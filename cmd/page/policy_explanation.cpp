#include "cmd/page/policy.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "output/table.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

namespace {

using output::Align;
using output::Style;
using policy::Fate;
using policy::PolicyKind;

char const* fate_name(Fate fate)
{
    switch (fate) {
    case Fate::wins:
        return "in force";
    case Fate::tied:
        return "tied";
    case Fate::outranked:
        return "outranked";
    case Fate::refused:
        return "not applied";
    case Fate::other_type:
        return "other type";
    case Fate::no_match:
        return "no match";
    case Fate::unreadable:
        break;
    }
    return "unreadable";
}

Style fate_style(Fate fate)
{
    switch (fate) {
    case Fate::wins:
        return Style::good;
    case Fate::tied:
    case Fate::refused:
    case Fate::unreadable:
        return Style::warning;
    default:
        return Style::faint;
    }
}

char const* kind_of_policy(PolicyKind kind)
{
    return kind == PolicyKind::policy ? "policy" : "operator";
}

std::string verdicts_table(policy::Explanation const& explanation, output::Layout const& layout)
{
    output::Table table({{"POLICY", Align::left, true},
                         {"KIND"},
                         {"PRIORITY", Align::right},
                         {"FATE"},
                         {.heading = "WHY", .wraps = true}});
    for (auto const& verdict : explanation.verdicts) {
        table.add({verdict.policy->name,
                   kind_of_policy(verdict.policy->kind),
                   priority_text(verdict.policy->priority),
                   {fate_name(verdict.fate), fate_style(verdict.fate)},
                   policy::reason_of(verdict, explanation)});
    }
    return table.render(layout);
}

} // namespace

std::string settings_table(policy::Explanation const& explanation, output::Layout const& layout)
{
    output::Table table({{"KEY"},
                         {.heading = "VALUE", .wraps = true},
                         {.heading = "FROM", .wraps = true},
                         {.heading = "NOTE", .wraps = true}});
    for (auto const& key : explanation.keys) {
        table.add({key.key, plain_value(key.at_queue), policy::origin_of(key, explanation.effective),
                   policy::note_of(key, explanation.queue.type)});
    }
    return table.render(layout);
}

std::string explanation_page(policy::Explanation const& explanation, output::Layout const& layout)
{
    auto const& queue = explanation.queue;
    auto page = fmt::format("{} queue \"{}\" in vhost \"{}\"\n", queue.type, output::escaped(queue.name),
                            output::escaped(queue.vhost));
    if (!explanation.broker_agrees) {
        page += fmt::format("note: the broker still reports policy \"{}\" and operator policy \"{}\"; its answers can "
                            "be up to 10s old\n",
                            output::escaped(queue.policy.known()), output::escaped(queue.operator_policy.known()));
    }
    for (auto const& pitfall : explanation.pitfalls) {
        page += fmt::format("warning: {}\n", output::escaped(pitfall.text));
    }
    page += explanation.effective.definition.empty() ? "no policy applies\n" : "";
    page += explanation.keys.empty() ? "" : "\n" + settings_table(explanation, layout);
    return explanation.verdicts.empty() ? page : page + "\n" + verdicts_table(explanation, layout);
}

nlohmann::ordered_json explanation_json(policy::Explanation const& explanation)
{
    using nlohmann::ordered_json;
    auto const& queue = explanation.queue;
    auto const value = [](std::optional<std::string> const& text) {
        return text ? base::required_json<ordered_json>(*text) : ordered_json();
    };
    auto json = output::document({{"vhost", queue.vhost},
                                  {"name", queue.name},
                                  {"type", queue.type},
                                  {"effective", effective_json(explanation.effective)},
                                  {"broker_agrees", explanation.broker_agrees},
                                  {"keys", ordered_json::array()},
                                  {"policies", ordered_json::array()},
                                  {"warnings", ordered_json::array()}});
    for (auto const& pitfall : explanation.pitfalls) {
        json["warnings"].push_back({{"code", pitfall.code}, {"text", pitfall.text}, {"remedy", pitfall.remedy}});
    }
    for (auto const& key : explanation.keys) {
        json["keys"].push_back({{"key", key.key},
                                {"value", key.value.empty() ? ordered_json() : value(key.value)},
                                {"policy", value(key.of_policy)},
                                {"operator_policy", value(key.of_operator_policy)},
                                {"queue_argument", value(key.of_queue)},
                                {"in_force", value(key.at_queue)},
                                {"unused", key.unused}});
    }
    for (auto const& verdict : explanation.verdicts) {
        auto one = policy_json(*verdict.policy);
        std::string fate = fate_name(verdict.fate);
        std::ranges::replace(fate, ' ', '_');
        one["fate"] = fate;
        one["why"] = policy::reason_of(verdict, explanation);
        json["policies"].push_back(std::move(one));
    }
    return json;
}

std::string lint_page(std::vector<policy::LintFinding> const& findings, std::optional<std::string> const& only_vhost)
{
    auto page = findings.empty() ? std::string("no findings") : base::counted(findings.size(), "finding");
    page +=
        only_vhost ? fmt::format(" in vhost \"{}\"; --all-vhosts checks all\n", output::escaped(*only_vhost)) : "\n";
    for (auto const& finding : findings) {
        bool const of_queue = finding.policy.empty(); // its own arguments are to blame
        page += fmt::format("{}  {} \"{}\" in vhost \"{}\"\n  {}\n  {}\n", finding.code,
                            of_queue                             ? "queue"
                            : finding.kind == PolicyKind::policy ? "policy"
                                                                 : "operator policy",
                            output::escaped(of_queue ? finding.queue : finding.policy), output::escaped(finding.vhost),
                            output::escaped(finding.text), finding.remedy.text());
    }
    return page;
}

nlohmann::ordered_json lint_json(std::vector<policy::LintFinding> const& findings)
{
    auto json = nlohmann::ordered_json::array();
    for (auto const& finding : findings) {
        json.push_back({{"code", finding.code},
                        {"vhost", finding.vhost},
                        {"policy", finding.policy},
                        {"kind", finding.kind == PolicyKind::policy ? "policy" : "operator_policy"},
                        {"text", finding.text},
                        {"remedy", finding.remedy},
                        {"queue", finding.queue},
                        {"queues", finding.queues}});
    }
    return json;
}

} // namespace rmqha::cmd
