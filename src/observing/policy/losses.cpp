#include "policy/losses.hpp"

#include "base/error.hpp"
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
    if (loss.key == "max-length" && content.messages && content.unacknowledged > 0) {
        auto const all = *content.messages + content.unacknowledged;
        loss.most = all - std::min<std::uint64_t>(all, std::stoull(loss.limit));
        return *loss.most > 0;
    }
    if (content.messages == 0U && (loss.key != "expires" || content.withheld == 0)) {
        return false;
    }
    if (loss.key == "message-ttl") {
        return true;
    }
    if (loss.key == "expires") {
        loss.is_unused = !(content.consumers > 0U);
        loss.messages = content.messages ? std::optional(*content.messages + content.withheld) : std::nullopt;
        return true;
    }
    if (loss.key == "max-length" && content.messages) {
        loss.messages = *content.messages - std::min<std::uint64_t>(*content.messages, std::stoull(loss.limit));
        return *loss.messages > 0;
    }
    loss.most = content.messages;
    if (loss.of_stream) { // it drops whole segments, and never its last
        return content.segments != 1U;
    }
    return loss.key != "max-length-bytes" || !content.bytes || *content.bytes > std::stoull(loss.limit);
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

void require_agreed(std::vector<Loss> const& now, std::vector<Loss> const& agreed)
{
    auto const amount = [](Loss const& loss) { return loss.messages.value_or(loss.most.value_or(UINT64_MAX)); };
    for (auto const& loss : now) {
        auto const covers = [&](Loss const& one) { // a stream drops by age and size, and grows all the time
            return one.needs_consent() && one.queue == loss.queue && one.vhost == loss.vhost && one.key == loss.key &&
                   (one.of_stream || amount(one) >= amount(loss));
        };
        if (loss.needs_consent() && std::ranges::none_of(agreed, covers)) {
            throw base::Error(base::ExitCode::no,
                              fmt::format("this would now drop {} of queue \"{}\", more than you agreed to",
                                          amount_text(loss), loss.queue),
                              "Nothing was changed. Run the command again, or use --yes for any number.");
        }
    }
}

std::string amount_text(Loss const& loss)
{
    return loss.messages ? base::counted(*loss.messages, "message")
           : loss.most   ? "up to " + base::counted(*loss.most, "message")
                         : "an unknown number of messages";
}

std::string losses_text(std::vector<Loss> const& losses)
{
    std::vector<std::string> parts;
    std::size_t count = 0;
    for (auto const& loss : losses) {
        if (!loss.needs_consent() || ++count > k_most_named_losses) {
            continue;
        }
        parts.push_back(fmt::format("{} of {} \"{}\" ({} {})", amount_text(loss), loss.of_stream ? "stream" : "queue",
                                    loss.queue, loss.key, loss.limit));
    }
    if (count > k_most_named_losses) {
        parts.push_back(fmt::format("of {} more queues", count - k_most_named_losses));
    }
    return parts.empty() ? "" : fmt::format("drop {}", fmt::join(parts, ", "));
}

} // namespace rmqha::policy
