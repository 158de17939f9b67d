#pragma once

#include "transfer/selection.hpp"

#include <string>
#include <vector>

namespace rmqha::transfer {

/// A condition whose value looks like syntax: quotes, "and", "*" or "=~". Or it is empty, as an unset variable leaves
/// it.
struct Misreading {
    std::string condition;        ///< as typed
    std::string problem;          ///< "the quotes are part of the value"
    std::vector<Selection> meant; ///< alternatives: the probable reading selects what any of them does

    /// The probable reading, as options.
    std::string meant_text() const;
};

/// Pure.
std::vector<Misreading> misreadings_of(Selection const& selection);
/// Throws Error(usage) for the first, with its probable spelling.
void refuse_misreadings(Selection const& selection);

} // namespace rmqha::transfer
