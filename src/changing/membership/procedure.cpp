#include "membership/procedure.hpp"

#include "base/last_line.hpp"
#include "base/units.hpp"
#include "membership/work.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"

namespace rmqha::membership {
namespace {

constexpr auto k_count_time = std::chrono::minutes(1);
constexpr auto k_settling_time = std::chrono::seconds(30);

class Leaving final : public MemberWork {
public:
    Leaving(std::function<ForgetFacts()> const& look, ForgetWanted const& wanted, procedure::World const& world)
        : MemberWork(world), m_look(look), m_wanted(wanted)
    {
    }

    procedure::Decision next() override
    {
        bool const just_changed = m_world.clock.now() < m_shown;
        auto facts = m_look();
        facts.just_changed = just_changed;
        facts.remains = remains_of(facts);
        return forget_step(facts, m_wanted, m_lookout.tried());
    }

    void ended(procedure::Step const& step) override
    {
        m_shown = m_world.clock.now() + k_settling_time;
        MemberWork::ended(step);
    }

private:
    base::Told<std::uint64_t> remains_of(ForgetFacts const& facts) const
    {
        auto const count = count_of_remains(facts);
        if (!count) {
            return {};
        }
        auto const counted = m_world.runner.run(
            count->node,
            runner::question(std::get<std::vector<std::string>>(count->what), m_world.clock.now() + k_count_time),
            m_world.stop);
        auto const number = base::parse_integer(base::last_line(counted.output), 0, INT64_MAX);
        return counted.status == 0 && number ? base::Told<std::uint64_t>(*number) : std::nullopt;
    }

    base::TimePoint m_shown{}; ///< when the broker's database shows what the last step did
    std::function<ForgetFacts()> const& m_look;
    ForgetWanted const& m_wanted;
};

} // namespace

procedure::Outcome join(std::string const& joiner, std::string const& peer, JoinWanted const& wanted,
                        procedure::World const& world)
{
    Joining joining(joiner, peer, wanted, world);
    return procedure::run(joining, world);
}

procedure::Outcome forget(std::function<ForgetFacts()> const& look, ForgetWanted const& wanted, procedure::World world)
{
    world.attempts = 3; // a node that has just died still runs by its peers' word
    Leaving leaving(look, wanted, world);
    return procedure::run(leaving, world);
}

} // namespace rmqha::membership
