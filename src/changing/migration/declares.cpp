#include "migration/declares.hpp"

#include "base/advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace rmqha::migration {

namespace {

/// Whether a declare of a quorum queue with the old arguments is equivalent. It compares these and those that a
/// migration leaves as they are.
bool has_same_arguments(Successor const& queue)
{
    constexpr std::array k_changed{"x-delivery-limit", "x-overflow", "x-queue-leader-locator"};
    auto const value = [](topology::Queue const& one, char const* key) {
        auto const found = one.arguments.find(key);
        return found == one.arguments.end() ? std::string() : found->second;
    };
    return std::ranges::all_of(k_changed,
                               [&](char const* key) { return value(*queue.before, key) == value(queue.after, key); });
}

} // namespace

std::optional<Reason> declare_objection(Successor const& queue, Facts const& facts)
{
    auto const version = target_version(facts);
    if (!release::has(version, release::Feature::relaxed_redeclaration)) {
        return Reason{.verdict = Verdict::clients,
                      .key = "declare",
                      .text = "programs that declare it must do so with x-queue-type quorum, or passively"};
    }
    auto const type =
        facts.default_queue_type.empty() && release::has(version, release::Feature::node_default_queue_type)
            ? "classic"
            : facts.default_queue_type;
    // The relaxed check is only used when the declare says, or is made to say, "classic".
    bool const untyped_passes = type == "classic" ? facts.relaxed : type == "quorum" && has_same_arguments(queue);
    if (facts.relaxed && untyped_passes) {
        return std::nullopt;
    }
    Reason reason{.verdict = Verdict::configuration, .key = "declare"};
    reason.text =
        fmt::format("programs that declare it {} would be refused", facts.relaxed    ? "without x-queue-type"
                                                                    : untyped_passes ? "with x-queue-type classic"
                                                                                     : "as a classic queue");
    if (!facts.relaxed) {
        reason.remedy = "Set relaxed_checks_on_redeclaration in rabbitmq.conf on all nodes (the plan has the line), "
                        "then add --relaxed.";
        reason.setting = k_relaxed_setting;
    }
    if (!untyped_passes && type != "classic") {
        reason.remedy +=
            base::advice("{}Make classic the default queue type of the vhost: {}.", reason.remedy.empty() ? "" : " ",
                         base::command("rabbitmqctl update_vhost_metadata VHOST --default-queue-type classic"));
    }
    return reason;
}

} // namespace rmqha::migration
