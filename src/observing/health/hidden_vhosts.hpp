#pragma once

#include "health/asker.hpp"

#include <set>
#include <string>

namespace rmqha::health {

/// The vhosts whose queues and policies the user may not see, and lists of them do not have: an administrator sees
/// everything, others only where they have a permission. `listed` is what path::k_vhosts was answered with; those in
/// `seen` are known not to be hidden, and not asked about. Throws Interrupted.
management::Answer<std::set<std::string>> hidden_vhosts(Asker& asker, http::Result const& listed,
                                                        std::set<std::string> const& seen = {});

/// Lists leave out what a user may not see, so that a vhost with a queue in them is none that is hidden. Nodes count
/// all queues: where all of them tell, only the other vhosts that have some are asked about. Throws Interrupted.
void ask_for_hidden_vhosts(Answers& answers, CollectOptions const& options, http::Transport& transport,
                           base::Stop const& stop);

} // namespace rmqha::health
