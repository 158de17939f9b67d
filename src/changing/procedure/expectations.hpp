#pragma once

#include "procedure/decision.hpp"

#include <map>

namespace rmqha::procedure {

/// What the steps of one run have announced, and whether the next one shows that it did not come true. Pure.
class Expectations {
public:
    /// How the commands of a step have ended.
    struct Result {
        bool has_failed = false;
        std::string said{}; ///< the error, or their last output
    };
    void add(Step const& taken, Result const& result);

    /// A step that is no finishing one has failed, and may have undone what earlier ones did.
    void add_failure();

    /// How often the step has been taken for this same reason, which is therefore still there.
    int repeats(Step const& step) const;
    /// A failure may pass, so it gets a second try.
    bool was_in_vain(Step const& step) const;
    /// For such a step: its reason, and what it has said.
    std::string failure_of(Step const& step) const;

    /// Why the step must not follow: it did not help just now, or it discards what an earlier one has kept.
    std::optional<Stuck> objection_to(Step const& next) const;

    /// Differs if the answers above can.
    std::string key() const;

private:
    struct Attempts {
        std::string reason;
        int count = 0;
        Result last;
    };
    using StepKey = std::pair<std::string, std::string>; ///< code and node
    std::map<StepKey, Attempts> m_attempts;
    StepKey m_last;
    std::set<std::string> m_kept;
};

} // namespace rmqha::procedure
