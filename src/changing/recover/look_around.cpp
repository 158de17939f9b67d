#include "recover/look_around.hpp"

#include "base/error.hpp"
#include "base/last_line.hpp"
#include "base/units.hpp"
#include "recover/given_up.hpp"
#include "recover/host_faults.hpp"
#include "recover/look.hpp"
#include "recover/sides.hpp"
#include "runner/tool.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <sstream>

namespace rmqha::recover {
namespace {

/// Leaves unknown what a host does not answer.
struct Hosts {
    runner::Runner& runner;
    base::TimePoint deadline;
    base::Stop const& stop;

    std::string output_of(std::string const& node, std::vector<std::string> argv) const
    {
        try {
            return runner::run_well(runner, node, {.argv = std::move(argv), .input = {}, .deadline = deadline}, stop);
        } catch (base::Error const&) {
            return {};
        }
    }

    /// The time since a file or directory was last changed, by the clock of its host.
    base::Told<std::chrono::seconds> age_of(std::string const& node, std::string const& path) const
    {
        auto const seconds = [&](std::vector<std::string> argv) {
            return base::parse_integer(base::last_line(output_of(node, std::move(argv))), 0, INT64_MAX);
        };
        auto const changed = seconds({"stat", "-c", "%Y", path});
        auto const now = changed ? seconds({"date", "+%s"}) : std::nullopt;
        return changed && now ? base::Told<std::chrono::seconds>(std::chrono::seconds(*now - *changed)) : std::nullopt;
    }

    /// The directory msg_stores is made with the database, and gets no further entry.
    void add_data_age(Node& node) const { node.data_age = age_of(node.name, node.places.data + "/msg_stores"); }

    void add_record_age(Node& node) const { node.record_age = age_of(node.name, given_up_file(node.places)); }

    /// Of a node that does not serve. Mnesia's and Khepri's files have the ID as text.
    void add_stored_cluster_id(Node& node) const
    {
        std::vector<std::string> argv{"grep", "-ahors", "rabbitmq-cluster-id-[A-Za-z0-9_-]\\{22\\}"};
        for (auto const* const file : {"coordination", "rabbit_runtime_parameters.DCD", "rabbit_runtime_parameters.DCL",
                                       "LATEST.LOG", "PREVIOUS.LOG"}) {
            argv.push_back(node.places.data + "/" + file);
        }
        // Its exit status says nothing: some of the files are always missing.
        std::istringstream found(run_on_files(runner, node, argv, deadline, stop).value_or(base::Finished{}).output);
        std::set<std::string> const ids(std::istream_iterator<std::string>(found), {});
        if (ids.size() == 1) {
            node.cluster_id = *ids.begin();
        }
    }

    void add_queues(Facts& facts, Side const& side) const
    {
        if (side.front()->queues) { // from the look before
            return;
        }
        auto const names = names_in(side);
        try {
            auto census = take_census(runner, names, CensusDepth::inventory, deadline, stop);
            std::erase_if(census.groups, [](ReplicaGroup const& group) { return !group.is_queue(); });
            for (auto const& name : census.has_queues ? names : std::vector<std::string>{}) {
                facts.node(name).queues = census.groups;
            }
        } catch (base::Error const&) { // then they are not known
        }
    }
};

void add_cluster_ids(Facts& facts, Side const& side)
{
    for (auto const* const node : side) {
        facts.node(node->name).cluster_id = node->reported_id;
    }
}

/// See Side. It can be checked once all members run.
void find_diverged(Facts& facts)
{
    facts.no_cluster_id.clear();
    for (auto const& side : sides_of(facts)) {
        auto const& first = *side.front();
        if (first.uses_khepri() && side.size() > 1 && first.running.size() >= first.members.size()) {
            add_cluster_ids(facts, side);
            for (auto const* const node : side) {
                facts.no_cluster_id = node->cluster_id ? facts.no_cluster_id : node->name;
            }
        }
    }
}

/// See is_divided().
void compare_sides(Facts& facts, Hosts const& hosts)
{
    for (auto& node : facts.nodes) {
        if (auto const* const member = facts.orchestrator.member(node.name); member != nullptr && member->claim_age) {
            node.data_age = *member->claim_age;
        } else if (node.unreached.empty() && !node.data_age && classify(facts, node).data != Data::none) {
            hosts.add_data_age(node);
        }
        if (node.serves && !node.gave_up.empty()) {
            hosts.add_record_age(node);
        }
    }
    for (auto const& side : is_divided(facts) ? sides_of(facts) : std::vector<Side>{}) {
        hosts.add_queues(facts, side);
    }
}

/// Returns whether they differ. Pods are told apart by the age of their claims.
bool read_cluster_ids(Facts& facts, Hosts const& hosts)
{
    if (facts.nodes.size() < 2 || facts.nodes.front().places.platform == runner::Platform::kubernetes) {
        return false;
    }
    for (auto const& side : sides_of(facts)) {
        add_cluster_ids(facts, side);
    }
    std::set<std::string> ids;
    for (auto& node : facts.nodes) {
        if (!node.serves && node.unreached.empty() && !classify(facts, node).is_empty()) {
            hosts.add_stored_cluster_id(node);
        }
        if (node.cluster_id) {
            ids.insert(*node.cluster_id);
        }
    }
    return ids.size() > 1;
}

} // namespace

void add_ages_of_given_up(Facts& facts, runner::Runner& runner, base::TimePoint deadline, base::Stop const& stop)
{
    Hosts const hosts{runner, deadline, stop};
    for (auto& node : facts.nodes) {
        for (auto& survivor : facts.nodes) {
            if (node.serves && survivor.serves && contains(survivor.gave_up, node.name)) {
                hosts.add_record_age(survivor);
                hosts.add_data_age(node);
            }
        }
    }
}

void add_unlisted_queues(Facts& facts, runner::Runner& runner, base::TimePoint deadline, base::Stop const& stop)
{
    bool const is_partitioned = std::ranges::any_of(facts.nodes, &Node::partitioned);
    for (auto& node : facts.nodes) {
        auto const state = classify(facts, node);
        if (node.serves && is_partitioned) {
            Hosts{runner, deadline, stop}.add_queues(facts, {&node});
        } else if (!node.serves && (state.is_separate() ||
                                    (state.data == Data::clustered && state.membership != Membership::counted))) {
            auto const found = run_on_files(runner, node, stored_queues_command(node.places.data), deadline, stop);
            node.stored_queues = parse_stored_queues(found ? found->output : "", node.name);
        }
    }
}

void look_around(Facts& facts, runner::Runner& runner, base::TimePoint deadline, base::Stop const& stop)
{
    std::vector<std::string> names;
    std::ranges::transform(facts.nodes, std::back_inserter(names), &Node::name);
    facts.orchestrator = orchestrator::collect(runner, names, orchestrator::Depth::set, deadline, stop);
    for (auto& node : facts.nodes) { // Kubernetes cannot look into the volume of a pod that does not run
        auto const* const member = facts.orchestrator.member(node.name);
        if (member != nullptr && node.process == runner::ProcessState::stopped) {
            node.has_data = member->claim_age || member->claim.empty();
        }
    }
    Hosts const hosts{runner, deadline, stop};
    add_host_faults(facts, runner, deadline, stop);
    find_diverged(facts);
    if ((needs_cluster_ids(facts) && read_cluster_ids(facts, hosts)) || is_divided(facts)) {
        compare_sides(facts, hosts);
    }
}

} // namespace rmqha::recover
