#pragma once

#include "agents/clocks.hpp"
#include "agents/letters.hpp"
#include "agents/post.hpp"
#include "base/error.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::agents {

/// An agent as the run sees it.
struct Agent {
    std::string address;
    Presence presence;
    ClockReading clock;
    Pulse pulse;
    std::string lost;                     ///< who, and how; empty while it is there
    std::optional<base::Error> complaint; ///< what ended its share
};

/// A part of the load that an agent has taken up. Not thread-safe.
class Elsewhere final : public bench::Part {
public:
    struct Place {
        std::size_t number = 0;
        std::size_t of = 1; ///< parts
    };
    struct World {
        Post& post;
        base::Clock& clock;
        std::function<void()> attend; ///< to all that has come by post
    };
    /// The agent must outlive it.
    Elsewhere(Agent& agent, Place place, World world);

    void take(Letter const& letter);

    State state() override;
    void publish(bench::Times const& times) override;
    void collect_claims(std::vector<bench::Claim>& claims) override;
    void expect(std::shared_ptr<std::vector<bench::Claim> const> claims) override;
    std::vector<Finished> take_intervals() override;
    Findings finish() override;

private:
    void tell(std::string const& kind, std::string content = {});
    template <typename T>
    void await(std::optional<T> const& answer);

    Agent& m_agent;
    Place const m_place;
    World const m_world;
    State m_state;
    std::vector<Finished> m_intervals;
    std::optional<std::vector<bench::Claim>> m_claims;
    std::optional<Findings> m_findings;
    bool m_begun = false;
};

} // namespace rmqha::agents
