#include "recover/rescue.hpp"

#include "recover/backup.hpp"
#include "recover/declarations.hpp"
#include "recover/look.hpp"
#include "recover/lookout.hpp"
#include "recover/rescue_steps.hpp"
#include "recover/stall.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::recover {
namespace {

constexpr int k_rescue_attempts = 3;

/// A node that is stopped cannot be asked, but Mnesia's files have the policies as text.
void add_mirrors(Facts& facts, RescueOptions const& options, Lookout const& lookout, procedure::World const& world)
{
    for (auto& node : facts.nodes) {
        if (node.serves || !node.outlived_by || contains(options.lost, node.name)) {
            continue;
        }
        std::vector<std::string> argv{"grep", "-qs", "ha-mode"};
        for (auto const* const file :
             {"rabbit_runtime_parameters.DCD", "rabbit_runtime_parameters.DCL", "LATEST.LOG", "PREVIOUS.LOG"}) {
            argv.push_back(node.places.data + "/" + file);
        }
        auto const found = run_on_files(world.runner, node, argv, lookout.look_until(), world.stop);
        node.may_have_mirrors = !found || (found->status != 1 && found->status != 2); // no match; files are missing
    }
}

void add_survivors_census(Facts& facts, RescueOptions const& options, Lookout const& lookout)
{
    lookout.add_unlisted_queues(facts);
    ask_survivors(facts, options, [&](auto const& names) { lookout.add_census(facts, names, CensusDepth::positions); });
}

class Rescue final : public procedure::Work {
public:
    Rescue(std::vector<std::string> const& nodes, RescueOptions const& options, procedure::World const& world,
           HealthCheck const& health)
        : m_nodes(nodes), m_options(options), m_world(world), m_health(health), m_lookout(world), m_file(world)
    {
    }

    Decision next() override
    {
        if (std::exchange(m_went_well, false) && !m_agreed.empty()) { // what was announced, and nothing else
            return m_agreed.front();
        }
        m_agreed.clear();
        auto const stamp = m_facts.stamp; // names the copies, and so what was agreed to
        m_facts = m_lookout.look(m_nodes);
        m_facts.stamp = stamp.empty() ? m_facts.stamp : stamp;
        m_lookout.look_around(m_facts);
        add_mirrors(m_facts, m_options, m_lookout, m_world);
        add_survivors_census(m_facts, m_options, m_lookout);
        m_file.update(m_facts);
        auto decision = m_lookout.decide(
            m_facts, [&] { return rescue_step(m_facts, m_options, m_lookout.tried()); }, m_health);
        if (auto const* const step = std::get_if<Step>(&decision); step != nullptr && step->code == "give-up") {
            m_plan = plan_rescue(*m_facts.census, m_options.lost);
            m_agreed = rescue_steps(m_facts, m_options, m_lookout.tried());
        }
        return decision;
    }

    std::optional<Stuck> take(Step const& step) override
    {
        m_file.record(m_facts, step);
        auto part = step;
        for (auto from = step.commands.begin(); from != step.commands.end();) {
            auto const backup = std::find_if(from, step.commands.end(), is_backup);
            if (backup != from) {
                part.commands.assign(std::exchange(from, backup), backup);
                m_lookout.run(part);
            } else if (auto stuck = take_backup(*from++, m_world)) {
                return stuck;
            }
        }
        return std::nullopt;
    }

    std::optional<Decision> inquire(Wait const& wait, bool is_over) override
    {
        m_lookout.inquire(m_facts, wait);
        auto const decide = [&](Facts const& facts, Tried const& tried) {
            return rescue_step(facts, m_options, tried);
        };
        return step_for_stall(
            m_facts, {wait, is_over, {.lost = m_options.lost, .seen = m_options.seen}, m_lookout.tried(), decide});
    }

    void ended(Step const& step) override
    {
        m_lookout.ended(step);
        std::erase_if(m_agreed, [&](Step const& one) { return one.code == step.code; });
        m_went_well = true;
    }

    Outcome outcome(procedure::Outcome steps)
    {
        auto comparison = steps.done() ? m_file.close(m_facts) : std::nullopt;
        return {{std::move(steps)}, std::move(m_facts), {}, std::move(comparison)};
    }
    RescuePlan const& plan() const { return m_plan; }

private:
    std::vector<std::string> const& m_nodes;
    RescueOptions const& m_options;
    procedure::World const& m_world;
    HealthCheck const& m_health;
    Lookout m_lookout;
    InventoryFile m_file;
    Facts m_facts;
    RescuePlan m_plan;
    std::vector<Step> m_agreed; ///< the steps of m_plan that are left; after a failure they are worked out anew
    bool m_went_well = false;   ///< the last decision was a step, and it was taken
};

} // namespace

RescueOutcome rescue(std::vector<std::string> const& nodes, RescueOptions const& options, procedure::World world,
                     std::function<void(RescuePlan const&)> const& announce, HealthCheck const& health)
{
    Rescue work(nodes, options, world, health);
    world.done = "recovered";
    world.attempts = k_rescue_attempts;
    world.agrees = [&, agrees = world.agrees](Step step) {
        if (step.code == "give-up") {
            announce(work.plan());
            std::erase_if(step.lost_queues, [](auto const& queue) { return queue.loss != Loss::copy; }); // in the plan
        }
        return agrees(step);
    };
    return {work.outcome(procedure::run(work, world)), work.plan()};
}

RescueForecast forecast_rescue(std::vector<std::string> const& nodes, RescueOptions const& options,
                               procedure::World const& world)
{
    Lookout lookout(world);
    RescueForecast forecast{.facts = lookout.look(nodes), .plan = {}, .decisions = {}};
    auto& facts = forecast.facts;
    lookout.look_around(facts);
    add_mirrors(facts, options, lookout, world);
    add_survivors_census(facts, options, lookout);
    facts.settled = true;
    auto const next = rescue_step(facts, options, {});
    auto const* const step = std::get_if<Step>(&next);
    if (step == nullptr || step->code != "give-up") {
        forecast.decisions = {next};
        forecast.complete = std::holds_alternative<Done>(next) || std::holds_alternative<Stuck>(next);
        return forecast;
    }
    forecast.plan = plan_rescue(*facts.census, options.lost);
    auto const steps = rescue_steps(facts, options, {});
    forecast.decisions.assign(steps.begin(), steps.end());
    Inventory inventory;
    add_step(inventory, facts, steps.front());
    auto afterwards = survivors_in(facts, options);
    afterwards.census->groups.clear();
    add_expectations(afterwards, inventory);
    if (auto const declare = declare_step(afterwards, {})) {
        forecast.decisions.emplace_back(*declare);
    }
    forecast.complete = true;
    return forecast;
}

} // namespace rmqha::recover
