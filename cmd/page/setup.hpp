#pragma once

#include "cmd/page/policy.hpp"

#include "output/layout.hpp"
#include "setup/changer.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace rmqha::cmd {

/// "make", "change", "replace" or "delete".
char const* action_word(setup::Action action);

/// What goes with a deletion: "12 messages, 1 consumer"; empty when there is nothing to say.
std::string usage_text(setup::Change const& change);

/// "delete vhost "a" (12 messages, 1 connection), queue "b" in vhost "/" (...) and 30 other objects"; empty when
/// nothing goes. What holds messages comes first, and the messages of the rest are added up.
std::string deletions_text(setup::SetupComparison const& compared);

/// What would be done, a line each, what that does to messages, and how much of it there is. `objections` are the
/// differences that still need --accept.
std::string setup_page(setup::SetupComparison const& compared, std::vector<topology::Difference> const& objections,
                       output::Layout const& layout);
/// What differs between the two sides with these names, a line each.
std::string setup_diff_page(setup::SetupComparison const& compared, std::string const& first,
                            std::string const& second);
/// The same of what was done, without what was refused.
std::string setup_done_page(setup::SetupComparison const& compared, std::vector<setup::Refusal> const& refusals,
                            output::Layout const& layout);
nlohmann::ordered_json setup_json(setup::SetupComparison const& compared,
                                  std::vector<topology::Difference> const& objections);

} // namespace rmqha::cmd
