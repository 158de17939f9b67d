#include "safety/disturbance.hpp"

#include "base/units.hpp"

#include <algorithm>
#include <array>

namespace rmqha::safety {
namespace {

struct CauseWords {
    LossCause cause;
    char const* key;
    char const* text;
};

constexpr auto k_cause_words = std::to_array<CauseWords>({
    {LossCause::transient, "transient-messages", "not persistent"},
    {LossCause::exclusive, "exclusive-queues", "exclusive queue"},
    {LossCause::auto_delete, "auto-delete", "auto-delete queue"},
    {LossCause::unsynchronised, "unsynchronised-mirrors", "no synchronised mirror"},
    {LossCause::delivery_limit, "delivery-limit", "delivery limit"},
    {LossCause::unroutable, "unroutable-messages", "published while the queue is unavailable"},
    {LossCause::unconfirmed, "unconfirmed-messages", "published without confirms"},
    {LossCause::unchecked, "unchecked-queues", "not checked"},
});

CauseWords const& words_for(LossCause cause)
{
    return *std::ranges::find(k_cause_words, cause, &CauseWords::cause);
}

} // namespace

bool can_restart_nodes(Disturbance disturbance)
{
    return disturbance == Disturbance::stop || disturbance == Disturbance::kill ||
           disturbance == Disturbance::partition;
}

std::string key_of(LossCause cause)
{
    return words_for(cause).key;
}

std::string text_of(LossCause cause)
{
    return words_for(cause).text;
}

std::vector<std::string> loss_keys()
{
    std::vector<std::string> keys;
    for (auto const& words : k_cause_words) {
        keys.emplace_back(words.key);
    }
    return keys;
}

std::string amount_of(Loss const& loss)
{
    return loss.messages ? (loss.certain ? "" : "up to ") + base::counted(*loss.messages, "message")
                         : "an unknown number of messages";
}

} // namespace rmqha::safety
