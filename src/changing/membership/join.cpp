#include "membership/join.hpp"

#include "base/advice.hpp"
#include "recover/replacement.hpp"
#include "recover/stall.hpp"
#include "release/features.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::membership {
namespace {

using procedure::Step;
using procedure::Stuck;
using recover::contains;
using recover::Node;
using Words = std::vector<std::string>;

constexpr auto k_write_time = std::chrono::seconds(30); // without a majority a change of metadata gets no answer

base::Advice form_remedy()
{
    return "To give a new installation the cluster's cookie, plugins and settings, and join it: " +
           base::command("rmqha cluster form FILE");
}

/// "27" of "27.3.4".
std::string erlang_release(std::string const& version)
{
    return version.substr(0, version.find('.'));
}

/// Flags that are on at `one`, and at `other` do not stand as `known` says.
Words flags_beyond(Node const& one, Node const& other, bool must_be_on)
{
    Words names;
    for (auto const& [name, on] : one.feature_flags) {
        auto const found = other.feature_flags.find(name);
        bool const fits = found != other.feature_flags.end() && (found->second || !must_be_on);
        if (on && !fits) {
            names.push_back(name);
        }
    }
    return names;
}

std::optional<Stuck> unlike_flags(Node const& joiner, Node const& peer)
{
    if (joiner.feature_flags.empty() || peer.feature_flags.empty()) {
        auto const& silent = joiner.feature_flags.empty() ? joiner : peer;
        return Stuck{silent.name,
                     "its feature flags are not known",
                     "Check what it reports:",
                     {{silent.name, Words{"rabbitmqctl", "list_feature_flags"}}}};
    }
    bool const adopts = release::is_known_to_have(joiner.version, release::Feature::adopts_flags_on_join);
    if (auto const more = flags_beyond(joiner, peer, true); !more.empty() && !adopts) {
        return Stuck{
            joiner.name,
            fmt::format("it has feature flags enabled that the cluster does not have: {}", fmt::join(more, ", ")),
            "Enable them in the cluster first, which cannot be undone: " +
                base::command("rmqha cluster enable-flags {}", more)};
    }
    if (auto const unknown = flags_beyond(peer, joiner, false); !unknown.empty()) {
        return Stuck{joiner.name,
                     fmt::format("it does not know feature flags that the cluster uses: {}", fmt::join(unknown, ", ")),
                     joiner.version == peer.version
                         ? "Enable the cluster's plugins on it, and try again. " + form_remedy()
                         : fmt::format("Install RabbitMQ {} on it, with the cluster's plugins enabled, and try again.",
                                       peer.version)};
    }
    return std::nullopt;
}

std::optional<Stuck> unlike_cookies(Node const& joiner, Node const& peer)
{
    if (joiner.cookie.empty() || peer.cookie.empty() || joiner.cookie == peer.cookie) {
        return std::nullopt; // when one is not known, `reached` tells
    }
    return Stuck{joiner.name, fmt::format("its Erlang cookie differs from that of {}", peer.name),
                 base::advice("Copy {} of {} to {} of {}, restart {}, and try again. {}", peer.places.cookie, peer.name,
                              joiner.places.cookie, joiner.name, joiner.name, form_remedy())};
}

/// What keeps the node out whatever is given up.
std::optional<Stuck> hindrance(JoinFacts const& facts)
{
    auto const& [joiner, peer, holdings, no_holdings, reached, stamp] = facts;
    if (joiner.members.size() > 1) {
        return Stuck{joiner.name, fmt::format("it is a member of another cluster: {}", fmt::join(joiner.members, ", ")),
                     "Remove it from that one first: " + base::command("rmqha cluster forget {}", joiner.name)};
    }
    for (auto const& unlike :
         {unlike_versions(joiner, peer), unlike_flags(joiner, peer), unlike_cookies(joiner, peer)}) {
        if (unlike) {
            return unlike;
        }
    }
    // Whoever is counted in and was reset has no vote to give.
    auto const members = peer.members.size() - (contains(peer.members, joiner.name) ? 1U : 0U);
    auto const running = peer.running.size() - (contains(peer.running, joiner.name) ? 1U : 0U);
    if (running < members / 2 + 1) {
        return Stuck{peer.name, fmt::format("only {} of {} members of its cluster are running", running, members),
                     "Bring them back first: " + base::command("rmqha failover recover --cluster")};
    }
    if (reached == false) {
        return Stuck{joiner.name, fmt::format("its Erlang node cannot reach {}", peer.name),
                     fmt::format("The name of each host must resolve on the other, ports 4369 and 25672 must be open, "
                                 "and the Erlang cookies must be the same ({}).",
                                 joiner.places.cookie)};
    }
    return std::nullopt;
}

procedure::Decision step_for_member(Node const& joiner, Node const& peer)
{
    return joiner.serves && contains(peer.running, joiner.name)
               ? procedure::Decision(procedure::Done{})
               : procedure::Wait{joiner.name,
                                 fmt::format("{} and {} do not see each other yet", joiner.name, peer.name),
                                 recover::progress_of(joiner)};
}

} // namespace

procedure::Decision join_step(JoinFacts const& facts, JoinWanted const& wanted, recover::Tried const& tried)
{
    auto const& [joiner, peer, holdings, no_holdings, reached, stamp] = facts;
    if (!peer.serves) {
        auto const& why = !peer.unreached.empty() ? peer.unreached : peer.no_answer;
        return Stuck{peer.name, why.empty() ? "RabbitMQ does not run there" : why,
                     "Name a running member of the cluster: --to NODE"};
    }
    if (auto const undo = half_join_step(joiner, peer, stamp); undo && !tried.contains(undo->code, joiner.name)) {
        return *undo;
    }
    bool const counted_in = contains(peer.members, joiner.name);
    bool const joined = tried.contains("join", joiner.name);
    if (counted_in && (joined || (joiner.serves && contains(joiner.members, peer.name)))) {
        return step_for_member(joiner, peer);
    }
    if (joined) {
        return Stuck{joiner.name, fmt::format("it has joined, but {} does not list it as a member", peer.name),
                     fmt::format("Their logs say why: {}", joiner.places.log)};
    }
    bool const stopped =
        joiner.process == runner::ProcessState::running && joiner.life.state == recover::Life::State::stopped;
    if (!joiner.serves && stopped && !tried.contains("start", joiner.name)) { // as cluster forget leaves it
        return Step{.code = "start",
                    .node = joiner.name,
                    .reason = "RabbitMQ is stopped within its Erlang node",
                    .loss = {},
                    .commands = {{joiner.name, Words{"rabbitmqctl", "start_app"}}}};
    }
    if (!joiner.serves) { // only then it reports what it is and has
        recover::Facts nodes{.nodes = {joiner}, .stamp = {}};
        if (counted_in) { // it may be what an interrupted join has left
            nodes.nodes.push_back(peer);
        }
        return recover::step_for_node(nodes, joiner.name, tried);
    }
    if (auto const stuck = hindrance(facts)) {
        return *stuck;
    }
    auto const held = holdings ? to_text(*holdings) : "data that is not known: " + no_holdings;
    if (!held.empty() && !wanted.discard_data) {
        return refusal_to_discard(joiner.name, held);
    }
    Step step{.code = "join",
              .node = joiner.name,
              .reason = fmt::format("to join the cluster of {}", peer.name),
              .loss = held,
              .commands = {{joiner.name, Words{"rabbitmqctl", "stop_app"}}}};
    recover::add_forget(step.commands, joiner, peer); // it was reset, or its join was interrupted
    step.commands.push_back({joiner.name, Words{"rabbitmqctl", "join_cluster", peer.name}});
    step.commands.push_back({joiner.name, Words{"rabbitmqctl", "start_app"}});
    for (auto const& change : {Words{"set_global_parameter", "rmqha_join", "true"},
                               Words{"clear_global_parameter", "rmqha_join"}}) { // the cluster must still take them
        Words argv{"rabbitmqctl"};
        argv.insert(argv.end(), change.begin(), change.end());
        step.commands.push_back({.node = peer.name, .what = argv, .time = k_write_time});
    }
    return step;
}

Step undo_step(std::string const& joiner, std::string const& peer)
{
    return {.code = "undo",
            .node = joiner,
            .reason = "the join failed half-way",
            .loss = {},
            .commands = {{joiner, Words{"rabbitmqctl", "stop_app"}},
                         {peer, Words{"rabbitmqctl", "forget_cluster_node", joiner}},
                         {joiner, Words{"rabbitmqctl", "reset"}},
                         {joiner, Words{"rabbitmqctl", "start_app"}}}};
}

std::optional<Step> half_join_step(Node const& joiner, Node const& peer, std::string const& stamp)
{
    using Join = recover::Life::Join;
    bool const dead = joiner.process == runner::ProcessState::stopped && joiner.life.join != Join::none;
    bool const hangs = joiner.life.state == recover::Life::State::boots && joiner.life.join == Join::failed;
    if (!(dead || hangs) || joiner.serves || !peer.serves || peer.members.size() != 2 ||
        !contains(peer.members, joiner.name)) {
        return std::nullopt;
    }
    auto const& data = joiner.places.data;
    Step step{.code = "undo",
              .node = joiner.name,
              .reason = fmt::format("its join was interrupted, and {} has no majority", peer.name),
              .loss = {},
              .commands = {{joiner.name, runner::Act::stop},
                           {peer.name, Words{"rabbitmqctl", "force_standalone_khepri_boot"}}}};
    if (hangs || joiner.has_data) {
        step.commands.push_back({joiner.name, Words{"mv", "-T", data, fmt::format("{}.{}", data, stamp)}});
    }
    return step;
}

std::optional<Stuck> unlike_versions(Node const& joiner, Node const& peer)
{
    if (joiner.version.empty() || peer.version.empty() || joiner.erlang.empty() || peer.erlang.empty()) {
        auto const& silent = joiner.version.empty() || joiner.erlang.empty() ? joiner : peer;
        return Stuck{silent.name,
                     "its versions of RabbitMQ and Erlang are not known",
                     "Check what it reports:",
                     {{silent.name, Words{"rabbitmqctl", "cluster_status"}}}};
    }
    auto const series = release::series_text(peer.version);
    if (release::series_text(joiner.version) != series) {
        return Stuck{joiner.name,
                     fmt::format("it runs RabbitMQ {}, and the cluster {}: a node of another series can damage the "
                                 "cluster's metadata even when it fails to join",
                                 joiner.version, peer.version),
                     fmt::format("Install RabbitMQ {} on it, with an empty data directory, and try again.", series)};
    }
    auto const release = erlang_release(peer.erlang);
    if (erlang_release(joiner.erlang) != release) {
        return Stuck{joiner.name,
                     fmt::format("it runs on Erlang {}, and the cluster on {}", joiner.erlang, peer.erlang),
                     fmt::format("Install Erlang {} on it, and try again.", release)};
    }
    return std::nullopt;
}

Stuck refusal_to_discard(std::string const& joiner, std::string const& held)
{
    return {joiner, fmt::format("it would lose its data: {}", held),
            "Move what you need elsewhere first. To delete it: --discard-data"};
}

} // namespace rmqha::membership
