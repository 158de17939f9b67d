#pragma once

// Internal to flow.

#include "flow/collect.hpp"

#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::flow {

/// The requests of one collection, which are sent in rounds, and the gaps that their answers leave.
class Rounds {
public:
    using Take = std::function<void(http::Result const&)>;

    explicit Rounds(Ask const& ask) : m_ask(ask) {}

    /// Adds a request to the next round. `take` gets its result during send().
    void request(std::string path, Take take);
    void send();

    /// The value; null after noting why `what` is not known. `plugin` is named where the broker lacks the path.
    template <typename Value>
    Value const* value(management::Answer<Value> const& answer, codes::Fact fact, std::string const& what,
                       std::string const& plugin = {})
    {
        if (auto const* const problem = problem_of(answer)) {
            add_unknown(*problem, fact, what, plugin);
        }
        return value_of(answer);
    }

    void add_gap(Gap gap) { m_gaps.push_back(std::move(gap)); }
    std::vector<Gap> const& gaps() const noexcept { return m_gaps; }

private:
    void add_unknown(management::Problem const& problem, codes::Fact fact, std::string const& what,
                     std::string const& plugin);

    Ask const& m_ask;
    std::vector<std::string> m_paths; ///< of the next round
    std::vector<Take> m_takers;
    std::vector<Gap> m_gaps;
    std::set<std::string> m_unknown; ///< what these are about
};

/// What was deleted or closed a moment ago is no gap.
template <typename Value>
bool is_gone(management::Answer<Value> const& answer)
{
    return problem_of(answer) != nullptr && problem_of(answer)->kind == management::Problem::Kind::not_supported;
}

} // namespace rmqha::flow
