#include "policy/in_force.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

namespace rmqha::policy {
namespace {

constexpr std::array<std::string_view, 11> k_limits{"consumer-disconnected-timeout",
                                                    "consumer-timeout",
                                                    "delayed-retry-max",
                                                    "delayed-retry-min",
                                                    "delivery-limit",
                                                    "expires",
                                                    "max-in-memory-bytes",
                                                    "max-in-memory-length",
                                                    "max-length",
                                                    "max-length-bytes",
                                                    "message-ttl"};
constexpr std::array<std::string_view, 5> k_of_streams{"initial-cluster-size", "max-age", "max-length-bytes",
                                                       "stream-filter-size-bytes", "stream-max-segment-size-bytes"};

bool is_among(auto const& list, std::string_view key)
{
    return std::ranges::contains(list, key);
}

} // namespace

Precedence precedence_of(std::string_view key, std::string_view queue_type, Rules const& rules)
{
    if (queue_type == "stream") {
        return is_among(k_of_streams, key) ? Precedence::policy : Precedence::queue;
    }
    if (queue_type == "quorum" && rules.quorum_policy_first.contains(key)) {
        return Precedence::policy;
    }
    return is_among(k_limits, key) ? Precedence::lower : Precedence::queue;
}

std::optional<std::string> value_at(PolicyQueue const& queue, PolicyDefinition const& policies, std::string const& key,
                                    Rules const& rules)
{
    auto const own = queue.arguments.find("x-" + key);
    auto const theirs = policies.find(key);
    if (own == queue.arguments.end() || theirs == policies.end()) {
        return own != queue.arguments.end() ? std::optional(own->second)
               : theirs != policies.end()   ? std::optional(theirs->second)
                                            : std::nullopt;
    }
    auto const precedence = precedence_of(key, queue.type, rules);
    if (precedence != Precedence::lower) {
        return precedence == Precedence::queue ? own->second : theirs->second;
    }
    auto const figure = [](std::string const& text) { return std::strtod(text.c_str(), nullptr); };
    auto const ours = figure(own->second);
    auto const others = figure(theirs->second);
    bool const unlimited = std::min(ours, others) < 0 && rules.unlimited_deliveries; // the other is the only limit
    return (unlimited ? ours > others : ours < others) ? own->second : theirs->second;
}

} // namespace rmqha::policy
