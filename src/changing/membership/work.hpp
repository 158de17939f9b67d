#pragma once

#include "base/advice.hpp"
#include "base/stop.hpp"
#include "membership/join.hpp"
#include "procedure/procedure.hpp"
#include "recover/lookout.hpp"

#include <string>

namespace rmqha::membership {

/// Steps of members are short, and half of one is worse than none: an interruption waits until they have ended. The
/// exception is "grow", which can take minutes, and which the next run continues.
class MemberWork : public procedure::Work {
public:
    explicit MemberWork(procedure::World const& world) : m_world(world), m_lookout(world) {}

    std::optional<procedure::Stuck> take(procedure::Step const& step) override;
    void ended(procedure::Step const& step) override { m_lookout.ended(step); }

protected:
    procedure::World const& m_world;
    recover::Lookout m_lookout;
    base::Stop const m_never;
};

/// A node that joins the cluster of a peer. A join that fails half-way is undone.
class Joining final : public MemberWork {
public:
    Joining(std::string joiner, std::string peer, JoinWanted const& wanted, procedure::World const& world)
        : MemberWork(world), m_joiner(std::move(joiner)), m_peer(std::move(peer)), m_wanted(wanted)
    {
    }

    std::string const& joiner() const noexcept { return m_joiner; }
    procedure::Decision next() override;
    std::optional<procedure::Stuck> take(procedure::Step const& step) override;

private:
    JoinFacts look();
    procedure::Decision complete_members(std::vector<std::string> const& running) const;
    bool reaches_peer() const;
    base::Advice undo() const;
    std::string try_repeatedly(procedure::Command const& command) const;

    std::string m_joiner;
    std::string m_peer;
    JoinWanted m_wanted;
};

} // namespace rmqha::membership
