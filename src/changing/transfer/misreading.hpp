#pragma once

#include "transfer/selection.hpp"

#include <string>
#include <vector>

namespace rmqha::transfer {

/// A condition whose value looks like syntax: quotes, "and", "*" or "=~". It is taken literally all the same.
struct Misreading {
    std::string condition;        ///< as typed
    std::string problem;          ///< "the quotes are part of the value"
    std::vector<Selection> meant; ///< alternatives: the probable reading selects what any of them does
    Selection literal;            ///< the messages that have the value as it was typed
    bool may_widen = false;       ///< it can select messages although none has that value

    /// The probable reading, as options.
    std::string meant_text() const;
    bool was_meant(MessageView const& message) const;
};

/// Pure.
std::vector<Misreading> misreadings_of(Selection const& selection);

} // namespace rmqha::transfer
