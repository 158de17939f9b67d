#pragma once

#include "management/types.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::queues {

/// Where a queue that exists is not as asked for.
struct Difference {
    std::string what;  ///< "type", "durable", "auto_delete", or an argument's name
    std::string asked; ///< JSON text; empty: not asked for
    std::string there; ///< JSON text; empty: it has none
};

/// Whether it is another kind of queue for it, and not only one with other arguments. Pure.
bool of_kind(Difference const& one);

/// Of type and arguments: by name, the type first. Pure.
std::vector<Difference> differences_of(management::PolicyQueue const& asked, management::PolicyQueue const& there);

/// Whether a queue that is there is of the kind asked for, by the broker's `refusal` to declare it, which names the
/// first difference only, and by all that were `found`; nothing when these could not be learnt and may be of the kind.
/// Pure.
std::optional<bool> same_kind(std::string_view refusal, std::optional<std::vector<Difference>> const& found);

/// The same by all differences there are. Pure.
bool same_kind(std::vector<Difference> const& found);

} // namespace rmqha::queues
