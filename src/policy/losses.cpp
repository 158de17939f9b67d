#include "policy/losses.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::policy {
namespace {

constexpr std::size_t k_most_named_losses = 3;

/// Whether the queue holds enough; fills in how much goes.
bool is_real(Loss& loss, Contents const& contents)
{
    auto const found = contents.find({loss.vhost, loss.queue});
    auto const content = found == contents.end() ? Content{} : found->second;
    if (content.messages == 0U) {
        return false;
    }
    auto const limit = std::stoull(loss.limit);
    if (loss.key == "max-length" && content.messages) {
        loss.messages = *content.messages - std::min<std::uint64_t>(*content.messages, limit);
        return *loss.messages > 0;
    }
    return loss.key != "max-length-bytes" || !content.bytes || *content.bytes > limit;
}

} // namespace

std::vector<Loss> losses_of(std::vector<Loss> limits, Contents const& contents)
{
    std::vector<Loss> losses;
    for (auto& loss : limits) {
        if (is_real(loss, contents)) {
            losses.push_back(std::move(loss));
        }
    }
    return losses;
}

std::string losses_text(std::vector<Loss> const& losses)
{
    std::vector<std::string> parts;
    std::size_t count = 0;
    for (auto const& loss : losses) {
        if (!loss.at_once || ++count > k_most_named_losses) {
            continue;
        }
        auto const messages = !loss.messages        ? std::string("messages")
                              : *loss.messages == 1 ? std::string("1 message")
                                                    : base::format_count(*loss.messages) + " messages";
        parts.push_back(fmt::format("{} of queue \"{}\" ({} {})", messages, loss.queue, loss.key, loss.limit));
    }
    if (count > k_most_named_losses) {
        parts.push_back(fmt::format("of {} more queues", count - k_most_named_losses));
    }
    return parts.empty() ? "" : fmt::format("drop {}", fmt::join(parts, ", "));
}

} // namespace rmqha::policy
