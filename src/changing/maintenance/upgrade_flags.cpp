#include "base/advice.hpp"
#include "maintenance/feature_flags.hpp"
#include "maintenance/upgrade_rules.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::maintenance {
namespace {

using health::Severity;
using release::Item;

constexpr auto* k_flags_code = "UPGRADE-FLAGS";

base::Advice enable_flags_command()
{
    return base::command("rmqha cluster enable-flags");
}

/// "enabled", or what else the broker says; empty when it does not know the flag.
std::string state_of_flag(UpgradeFacts const& facts, std::string_view name)
{
    auto const* const flags = value_of(facts.flags);
    if (flags == nullptr) {
        return {};
    }
    auto const flag = std::ranges::find(*flags, name, &management::FeatureFlag::name);
    return flag == flags->end() ? "" : flag->state;
}

/// Names all of them, however many.
void add_about_flags(std::vector<std::string> names, std::string evidence, base::Advice remedy, audit::Findings& out)
{
    if (auto const count = names.size(); count > 0) {
        out.push_back(
            {k_flags_code, Severity::critical, std::move(names), count, std::move(evidence), std::move(remedy)});
    }
}

void add_disabled(UpgradeFacts const& facts, std::vector<std::string> names, std::string const& evidence,
                  audit::Findings& out)
{
    bool const khepri = std::erase(names, k_khepri_flag) > 0;
    add_about_flags(std::move(names), evidence, enable_flags_command(), out);
    if (khepri) {
        add_about_flags({k_khepri_flag}, evidence,
                        base::advice("move the metadata to Khepri, which cannot be undone{}: {}",
                                     facts.delayed ? ", and deletes the messages that wait in delayed exchanges" : "",
                                     base::command("rmqha cluster enable-flags {}", k_khepri_flag)),
                        out);
    }
}

void add_flags_of_next_step(Crossing const& step, audit::Findings& out)
{
    auto const required = step.after.all(Item::required_flag);
    if (auto const* const problem = problem_of(step.facts.flags)) {
        if (!required.empty()) {
            out.push_back(audit::not_told(k_flags_code, "the feature flags", *problem));
        }
        return;
    }
    std::vector<std::string> disabled;
    std::vector<std::string> missing;
    for (auto const name : required) {
        if (auto const state = state_of_flag(step.facts, name); state != "enabled") {
            (state.empty() ? missing : disabled).emplace_back(name);
        }
    }
    for (auto const name : step.after.all(Item::required_if_present)) {
        if (auto const state = state_of_flag(step.facts, name); !state.empty() && state != "enabled") {
            disabled.emplace_back(name);
        }
    }
    std::vector<std::string> too_new;
    for (auto const name : step.before.all(Item::flag)) {
        if (!step.after.has(Item::flag, name) && state_of_flag(step.facts, name) == "enabled") {
            too_new.emplace_back(name);
        }
    }
    add_disabled(step.facts, std::move(disabled), fmt::format("disabled, but required by {}", step.name()), out);
    add_about_flags(std::move(missing),
                    fmt::format("required by {}, but not available in the running version", step.name()),
                    "upgrade to the latest patch release of the running series first", out);
    add_about_flags(std::move(too_new), fmt::format("enabled, but {} does not have it", step.name()),
                    fmt::format("upgrade to the latest patch release of {}", to_string(step.to.series)), out);
}

/// The running version may not even have these flags.
void add_flags_of_later_step(Crossing const& step, audit::Findings& out)
{
    audit::Seen missing;
    for (auto const name : step.after.all(Item::required_flag)) {
        if (!step.before.has(Item::required_flag, name) && state_of_flag(step.facts, name) != "enabled") {
            missing.add(std::string(name));
        }
    }
    if (!missing.empty()) {
        out.push_back(missing.finding(k_flags_code, Severity::warning,
                                      fmt::format("must be on before {} starts", step.name()),
                                      "after each step: " + enable_flags_command()));
    }
}

} // namespace

void add_required_flags(Crossing const& step, audit::Findings& out)
{
    if (step.is_next) {
        add_flags_of_next_step(step, out);
    } else {
        add_flags_of_later_step(step, out);
    }
    if (!has(step.before.version(), release::Feature::supported_khepri) &&
        state_of_flag(step.facts, k_khepri_flag) == "enabled") {
        out.push_back(about_cluster("UPGRADE-KHEPRI", Severity::critical,
                                    "it runs on the Khepri of 3.13, which no later release can read",
                                    "set up a new cluster and move queues and clients there (blue-green deployment)"));
    }
}

void add_disabled_flags(UpgradeFacts const& facts, audit::Findings& out)
{
    auto const* const flags = value_of(facts.flags);
    if (flags == nullptr) {
        out.push_back(audit::not_told(k_flags_code, "the feature flags", *problem_of(facts.flags)));
        return;
    }
    std::vector<std::string> disabled;
    for (auto const& flag : *flags) {
        if (flag.state != "enabled" && flag.stability != "experimental") {
            disabled.push_back(flag.name);
        }
    }
    add_disabled(facts, std::move(disabled), "disabled, and a later release may require it", out);
}

} // namespace rmqha::maintenance
