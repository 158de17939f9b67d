#include "safety/harms.hpp"

#include "base/units.hpp"
#include "health/permissions.hpp"
#include "management/own_queues.hpp"
#include "safety/losses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace rmqha::safety {
namespace {

void add_unchecked_queues(StopFacts const& facts, Harms& out)
{
    if (!facts.snapshot.queues) {
        out.push_back(unchecked_queues("no node returned its queue list: " + facts.snapshot.queues_source,
                                       "check that this user can query the management API"));
    } else if (auto const* const problem = problem_of(facts.hidden_vhosts)) {
        out.push_back(unchecked_queues("cannot tell whether this user sees all vhosts: " + problem->reason));
    } else if (auto const& hidden = *value_of(facts.hidden_vhosts); !hidden.empty()) {
        out.push_back(
            unchecked_queues(fmt::format("this user may not see the queues of vhosts {}", fmt::join(hidden, ", ")),
                             health::permission_remedy(facts.user)));
    }
}

} // namespace

Objection unchecked_queues(std::string const& reason, base::Advice const& remedy)
{
    return {.code = k_not_known,
            .severity = health::Severity::unknown,
            .object = "queues",
            .reason = "not checked for losses: " + reason,
            .remedy = remedy,
            .loss = Loss{.cause = LossCause::unchecked, .certain = false}};
}

bool is_unchecked(Objection const& harm)
{
    return harm.loss && harm.queue.empty();
}

Harms harms_of(StopFacts const& facts, StopQuestion const& step)
{
    Harms harms;
    if (step.disturbance != Disturbance::alarm) { // publishers wait, and nothing else changes
        add_unchecked_queues(facts, harms);
        add_queue_harms(facts, step, harms);
    }
    std::erase_if(harms, [](Objection const& harm) { return management::is_own_queue(harm.queue); });
    return harms;
}

Harms harms_of(StopFacts const& facts, std::vector<StopQuestion> const& steps)
{
    Harms all;
    std::set<std::pair<std::string, std::string>> seen;
    for (auto const& step : steps) {
        for (auto& harm : harms_of(facts, step)) {
            if (seen.emplace(harm.object, harm.code).second) {
                all.push_back(std::move(harm));
            }
        }
    }
    return all;
}

Harms losses_among(Harms harms)
{
    std::erase_if(harms, [](Objection const& harm) { return !harm.loss; });
    return harms;
}

bool is_outage(Objection const& harm)
{
    return harm.left.has_value() && !is_deletion(harm);
}

std::string losses_text(Harms const& losses)
{
    std::set<std::string> queues;
    Objection const* largest = nullptr;
    Loss sum{.messages = 0U};
    for (auto const& harm : losses) {
        if (is_unchecked(harm)) {
            continue;
        }
        bool const is_first = queues.insert(harm.object).second;
        sum.certain = sum.certain && is_first && harm.loss->certain; // two causes may hit the same messages
        sum.messages = sum.messages && harm.loss->messages
                           ? base::Told<std::uint64_t>(*sum.messages + *harm.loss->messages)
                           : std::nullopt;
        largest = largest == nullptr || harm.loss->messages > largest->loss->messages ? &harm : largest;
    }
    if (largest == nullptr) {
        return "any messages in the queues that could not be checked";
    }
    return fmt::format("{} of {}{}", amount_of(sum), largest->object,
                       queues.size() > 1 ? " and " + base::counted(queues.size() - 1, "other queue") : "");
}

std::string with_losses(std::string const& action, Harms const& losses)
{
    return losses.empty() ? action : fmt::format("{}, and lose {}", action, losses_text(losses));
}

} // namespace rmqha::safety
