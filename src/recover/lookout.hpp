#pragma once

#include "procedure/procedure.hpp"
#include "recover/decision.hpp"

namespace rmqha::recover {

/// Looks at nodes again and again while steps are taken, and remembers what was tried. Not thread-safe.
class Lookout {
public:
    explicit Lookout(procedure::World const& world, Tried tried = {}) : m_world(world), m_tried(std::move(tried)) {}

    /// All of them at once. Whoever was started, and is not seen to run, gets some looks more: a process is not seen
    /// while it becomes another program, nor before systemd gets round to starting it.
    Facts look(std::vector<std::string> const& nodes);

    void ended(Step const& step); ///< it was taken
    Tried const& tried() const noexcept { return m_tried; }

    /// For a look that begins now: none goes on for long after the deadline.
    base::TimePoint look_until() const;

private:
    void make_sure(Node& node);

    procedure::World const& m_world;
    Tried m_tried;
    std::map<std::string, std::optional<logs::Time>> m_booted; ///< when each had, at the last look
    std::set<std::string> m_gone; ///< nodes whose process has surely ended since they were started
};

} // namespace rmqha::recover
