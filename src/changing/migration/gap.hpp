#pragma once

#include "migration/verdict.hpp"
#include "topology/dead_letters.hpp"

#include <string>
#include <vector>

namespace rmqha::migration {

/// A queue that is replaced in place does not exist for a moment. Bindings can be redirected, but what is sent to it
/// through the default exchange in that moment is lost. Pure.
class Gap {
public:
    Gap(topology::Model const& model, Facts const& facts);

    /// Who may send to this queue that way; empty only when it is known that nobody does.
    std::vector<Reason> reasons(std::string const& queue,
                                std::string_view alternative = {}) const; ///< ends each remedy

private:
    topology::Model const& m_model;
    Facts const& m_facts;
    topology::DeadLetterSources m_sources;
};

} // namespace rmqha::migration
