#include "flow/balance_text.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

namespace rmqha::flow {
namespace {

using base::format_count;

/// Why messages have left the queue without an acknowledgement.
std::string causes_text(Balance const& balance)
{
    std::vector<char const*> causes;
    if (balance.failed > 0) {
        causes.push_back(balance.failed_at_limit ? "at the delivery limit" : "rejected by consumers");
    }
    if (balance.unread > 0 && balance.may_expire) {
        causes.push_back("expired");
    }
    if (balance.unread > 0 && balance.may_overflow) {
        causes.push_back("over the length limit");
    }
    return fmt::format("{}", fmt::join(causes, ", or "));
}

} // namespace

std::string window_text(Balance const& balance)
{
    auto const minutes = std::chrono::round<std::chrono::minutes>(balance.window).count();
    return minutes <= 1 ? "in the last minute" : fmt::format("in the last {} minutes", minutes);
}

std::string withheld_text(Queue const& queue)
{
    return (queue.delayed > 0
                ? fmt::format(", {} {}", format_count(queue.delayed), queue.is_scheduled ? "scheduled" : "delayed")
                : "") +
           (queue.dead_letters > 0 ? ", " + base::counted(queue.dead_letters, "dead letter") : "");
}

std::string length_text(Queue const& queue)
{
    return fmt::format("{} ready, {} unacknowledged{}", format_count(queue.ready), format_count(queue.unacknowledged),
                       withheld_text(queue));
}

std::string losses_text(Balance const& balance, Queue const& queue)
{
    std::vector<std::string> parts;
    if (balance.dropped > 0) {
        parts.push_back(fmt::format("at least {} dropped ({}): {}", format_count(balance.dropped), causes_text(balance),
                                    queue.behavior.dead_letter_exchange
                                        ? "dead letters go to " + queue.dead_letter_route.dead_end
                                        : "it has no dead-letter exchange"));
    }
    if (balance.refused > 0) {
        parts.push_back(fmt::format("at least {} refused, because it was full", format_count(balance.refused)));
    }
    if (balance.unaccounted > 0) {
        auto const& bounded = queue.dead_letter_route.bounded;
        bool const are_dead_letters = balance.failed + balance.unread > balance.dead_lettered + balance.dropped;
        parts.push_back(fmt::format(
            "at least {} not accounted for ({})", format_count(balance.unaccounted),
            are_dead_letters && !bounded.empty()
                ? fmt::format(R"(dead-lettered to "{}", which drops or refuses messages when it is full)", bounded)
            : are_dead_letters ? "dead-lettered, and not found in the target"
                               : "purged, expired by their own TTL, or taken by a client that is not counted"));
    }
    return fmt::format("{}", fmt::join(parts, "; "));
}

std::string dead_letters_text(Balance const& balance, Queue const& queue)
{
    if (balance.dead_lettered == 0) {
        return {};
    }
    auto const& targets = queue.dead_letter_route.targets;
    return fmt::format(
        "at least {} dead-lettered ({}){}{}", format_count(balance.dead_lettered), causes_text(balance),
        targets.empty() ? "" : fmt::format(R"( to "{}"{})", *targets.begin(), targets.size() > 1 ? " or others" : ""),
        balance.counts_arrivals ? "" : "; their arrival is not counted");
}

std::string holding_text(Balance const& balance, Queue const& queue)
{
    return balance.piled_up == 0 ? ""
                                 : fmt::format("its consumers hold {} unacknowledged, {} more than a minute ago",
                                               format_count(queue.unacknowledged), format_count(balance.piled_up));
}

std::vector<std::string> balance_lines(Balance const& balance, Queue const& queue)
{
    auto const if_any = [](std::uint64_t count, char const* what) {
        return count > 0 ? fmt::format(", {} {}", format_count(count), what) : "";
    };
    std::vector lines{
        fmt::format("{}: {} published{}, {}{}{}{}", window_text(balance), format_count(balance.published),
                    balance.arrived > 0 ? fmt::format(", at least {} arrived as dead letters or by other protocols",
                                                      format_count(balance.arrived))
                                        : "",
                    balance.counts_consumers || balance.acknowledged > 0
                        ? format_count(balance.acknowledged) + " acknowledged"
                        : "acknowledgements not counted",
                    if_any(balance.auto_acknowledged, "delivered with automatic acknowledgement"),
                    if_any(balance.redelivered, "redelivered"), if_any(queue.length(), "still in the queue")),
        dead_letters_text(balance, queue),
        !balance.counts_losses ? "losses not counted: a node is down, or has just started"
        : !balance.counts_consumers && !balance.has_losses()
            ? "losses not counted: a consumer uses AMQP 1.0 or MQTT, or is a local shovel"
            : losses_text(balance, queue)};
    std::erase(lines, "");
    return lines;
}

} // namespace rmqha::flow
