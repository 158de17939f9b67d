#include "maintenance/upgrade_rules.hpp"

#include "base/shell.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::maintenance {

bool Crossing::denies(std::string_view feature) const
{
    using release::Item;
    return (after.has(Item::denied, feature) && !before.has(Item::denied, feature)) ||
           (after.has(Item::removed, feature) && !before.has(Item::removed, feature));
}

bool Crossing::denies_here(std::string_view feature) const
{
    auto const* const configs = value_of(facts.configs);
    auto const key = fmt::format("deprecated_features.permit.{}", feature);
    bool const permitted =
        after.has(release::Item::denied, feature) && configs != nullptr && !configs->empty() &&
        std::ranges::all_of(*configs, [&](NodeConfig const& config) { return config.value_of(key) == "true"; });
    return denies(feature) && !permitted;
}

audit::Finding about_cluster(std::string code, health::Severity severity, std::string evidence, base::Advice remedy)
{
    return {.code = std::move(code),
            .severity = severity,
            .objects = {"cluster"},
            .count = 1,
            .evidence = std::move(evidence),
            .remedy = std::move(remedy)};
}

audit::Finding finding_of(OpenQuestion const& question, Accepted const& accepted)
{
    bool const is_accepted = accepted.contains(question.key);
    return {.code = question.code,
            .severity = is_accepted ? health::Severity::warning : health::Severity::unknown,
            .objects = {question.object},
            .count = 1,
            .evidence = question.evidence + (is_accepted ? " (accepted)" : ""),
            .remedy = is_accepted
                          ? std::string()
                          : base::advice("{}; then add --accept {}", question.advice, base::shell_word(question.key))};
}

std::string permitted_by(std::string_view feature)
{
    return fmt::format("or permit it for now in rabbitmq.conf of every node: deprecated_features.permit.{} = true",
                       feature);
}

} // namespace rmqha::maintenance
