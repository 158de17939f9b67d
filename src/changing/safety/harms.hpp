#pragma once

#include "base/advice.hpp"
#include "safety/stop_answer.hpp"

#include <string>
#include <vector>

namespace rmqha::safety {

using Harms = std::vector<Objection>;

/// What a disturbance does to everybody else: the queues that become unavailable or are deleted, and the messages that
/// are lost. Queues that cannot be seen are a loss, too. rmqha's own queues are left out. Pure.
Harms harms_of(StopFacts const& facts, StopQuestion const& step);
/// The same for several steps, each as the cluster is now. A queue appears once for each code. Pure.
Harms harms_of(StopFacts const& facts, std::vector<StopQuestion> const& steps);

/// Those that cost messages. Pure.
Harms losses_among(Harms harms);
/// Whether the queue only becomes unavailable by it. Pure.
bool is_outage(Objection const& harm);
/// The harm that stands for queues which could not be checked. Pure.
Objection unchecked_queues(std::string const& reason, base::Advice const& remedy = {});
/// Whether it is that one. It comes first among the harms of a step. Pure.
bool is_unchecked(Objection const& harm);

/// `500 messages of queue "a" in vhost "/" and of 2 more queues`. There must be at least one loss. Pure.
std::string losses_text(Harms const& losses);
/// "ACTION, and lose ...", or only the action. Pure.
std::string with_losses(std::string const& action, Harms const& losses);

} // namespace rmqha::safety
