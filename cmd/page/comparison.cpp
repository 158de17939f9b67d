#include "cmd/page/comparison.hpp"

#include "base/units.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <array>

namespace rmqha::cmd {

std::string comparison_page(std::optional<recover::Comparison> const& comparison)
{
    constexpr std::size_t k_most = 20; // of each kind
    if (!comparison || (comparison->queues == 0 && comparison->gaps.empty())) {
        return {};
    }
    std::string text;
    if (comparison->queues > 0) {
        text = fmt::format("Compared {} {}:{}\n", base::counted(comparison->queues, "queue"),
                           comparison->since.empty() ? "before and after" : "with those of " + comparison->since,
                           !comparison->changes.empty() ? ""
                           : comparison->gaps.empty()   ? " no loss found."
                                                        : " none is missing.");
    }
    std::map<recover::Comparison::Kind, std::size_t> shown;
    for (auto const& change : comparison->changes) {
        if (auto const count = ++shown[change.kind]; count <= k_most) {
            text += fmt::format("  {}\n", change.text);
        } else if (count == k_most + 1) {
            text +=
                fmt::format("  and {} more like these\n", base::format_count(comparison->count(change.kind) - k_most));
        }
    }
    text += comparison->gaps.empty() ? "" : "Not compared:\n";
    for (auto const& gap : comparison->gaps) {
        text += fmt::format("  {}\n", gap);
    }
    return text + "\n";
}

std::string reservation_of(std::optional<recover::Comparison> const& comparison)
{
    if (!comparison || comparison->changes.empty()) {
        return {};
    }
    constexpr std::array k_changes{"disappeared",    "stopped answering", "fewer replicas",
                                   "fewer messages", "fewer bindings",    "lost all messages"};
    std::vector<std::string> parts;
    for (std::size_t kind = 0; kind < k_changes.size(); ++kind) {
        if (auto const count = comparison->count(static_cast<recover::Comparison::Kind>(kind)); count > 0) {
            parts.push_back(fmt::format("{} {} {}", base::counted(count, "queue"), count == 1 ? "has" : "have",
                                        k_changes.at(kind)));
        }
    }
    return fmt::format(", but {}", fmt::join(parts, ", and "));
}

void add_comparison(nlohmann::ordered_json& answer, std::optional<recover::Comparison> const& comparison)
{
    constexpr std::array k_kinds{"missing", "down", "weaker", "shorter", "unbound", "lost"};
    if (!comparison) {
        return;
    }
    auto changes = nlohmann::ordered_json::array();
    for (auto const& change : comparison->changes) {
        changes.push_back({{"vhost", change.queue.first},
                           {"name", change.queue.second},
                           {"change", k_kinds.at(static_cast<std::size_t>(change.kind))},
                           {"text", change.text}});
    }
    answer["comparison"] = {
        {"queues", comparison->queues}, {"changes", std::move(changes)}, {"not_compared", comparison->gaps}};
}

} // namespace rmqha::cmd
