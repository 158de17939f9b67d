#include "recover/census.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/first_few.hpp"
#include "base/json.hpp"
#include "recover/erlang.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace rmqha::recover {
namespace {

using GroupKind = ReplicaGroup::Kind;

/// Uses only local state, so that it answers without a majority too. Ra leaves a row in ra_state when a member dies.
/// A stream's replica is out of sync by the rule of `rabbitmq-streams add_replica`: 10 s behind the writer. The answer
/// is in Base64, because the tool recodes text and prints log lines in between.
///
/// Holders: the record of a quorum queue can lack a node that has its data. The leader of a queue of the same name, on
/// nodes that came back empty, writes its own members into it once both share a metadata store.
constexpr auto* k_census = R"erl(
Or = fun(Default, F) -> try F() catch _:_ -> Default end end,
Cluster = fun(New, Old) -> try rabbit_nodes:New() catch error:undef -> rabbit_mnesia:cluster_nodes(Old) end end,
Nodes = case _1 of <<"running">> -> Cluster(list_running, running);
                   _ -> [binary_to_atom(N, utf8) || N <- binary:split(_1, <<",">>, [global])] end,
Deep = _2 == <<"positions">>, Detailed = _2 /= <<"states">>,
Call = fun(N, M, F, A) -> true = lists:member(N, Nodes), rpc:call(N, M, F, A, 5000) end,
Raft = maps:from_list([{N, Or(unknown, fun() ->
    Alive = maps:from_list([{Name, true} || Name <- Call(N, erlang, registered, [])]),
    maps:from_list([{element(1, Row), Row} || Row <- Call(N, ets, tab2list, [ra_state]),
                                              maps:is_key(element(1, Row), Alive)]) end)} || N <- Nodes]),
Hosts = fun(Name) ->
    [N || {_, N} <- lists:sort([{element(2, maps:get(Name, Rows)) /= leader, N}
                                || {N, Rows} <- maps:to_list(Raft), is_map(Rows), maps:is_key(Name, Rows)])] end,
Position = fun(_, _) when not Deep -> #{}; (Name, N) -> Or(#{}, fun() ->
    {ok, All = #{log := #{last_written_index_term := {Index, Term}}, machine := Machine}, _} =
        ra:member_overview({Name, N}),
    #{term => Term, index => Index, pending => max(0, Index - maps:get(last_applied, All, Index)),
      messages => Or(null, fun() -> maps:get(num_messages, Machine) end)} end) end,
Member = fun(Name, N) -> case maps:get(N, Raft, unknown) of
    unknown -> #{node => N, state => unknown};
    #{Name := {_, follower, promotable}} -> (Position(Name, N))#{node => N, state => syncing};
    #{Name := Row} -> (Position(Name, N))#{node => N, state => element(2, Row)};
    _ -> #{node => N, state => stopped,
           lost => Or(false, fun() -> Call(N, ra_directory, uid_of, [quorum_queues, Name]) == undefined end)} end end,
Group = fun(Kind, Name) ->
    [#{kind => Kind, members => Or([], fun() ->
         {ok, Ids, _} = ra:members({local, {Name, Host}}, 5000), [Member(Name, N) || {_, N} <- Ids] end)}
     || Host <- lists:sublist(Hosts(Name), 1)] end,
Coordinators = Hosts(rabbit_stream_coordinator),
Tail = fun(Stream, N) -> Or(#{}, fun() ->
    true = Deep orelse (Detailed andalso N == maps:get(leader_node, Stream)),
    case Call(N, rabbit_stream_coordinator, log_overview, [Stream]) of
        {empty, _} -> #{term => 0, index => 0, messages => 0};
        {{First, Last}, Epochs} ->
            #{term => element(1, lists:last(Epochs)), index => Last, messages => Last - First + 1} end end) end,
Replicas = fun(Stream = #{name := Id, nodes := Homes}) ->
    Roles = Or(#{}, fun() ->
        {ok, Known} = Call(hd(Coordinators), rabbit_stream_coordinator, members, [Id]),
        maps:filter(fun(N, {Pid, _}) -> Or(false, fun() -> Call(N, erlang, is_process_alive, [Pid]) end) == true end,
                    Known) end),
    Times = Or(#{}, fun() ->
        [Writer] = [Pid || {Pid, writer} <- maps:values(Roles)],
        maps:map(fun(_, {_, Time}) -> Time end, osiris_writer:query_replication_state(Writer)) end),
    Newest = lists:max([0 | maps:values(Times)]),
    [(Tail(Stream, N))#{node => N, state => case {maps:get(N, Raft, unknown), Roles, Times} of
         {unknown, _, _} -> unknown;
         {_, #{N := {_, writer}}, _} -> leader;
         {_, #{N := _}, #{N := Time}} when Newest - Time > 10000 -> syncing;
         {_, #{N := _}, _} -> follower;
         _ -> stopped end} || N <- Homes] end,
Holders = fun(Name, Listed) ->
    Listed ++ [N || _2 == <<"positions">>, Listed -- Nodes == Listed, N <- Nodes,
                    case Call(N, ra_directory, uid_of, [quorum_queues, Name]) of
                        undefined -> false; {badrpc, {'EXIT', {undef, _}}} -> false; _ -> true end] end,
Size = fun(Q, Key) -> case lists:keyfind(Key, 1, amqqueue:get_arguments(Q)) of
    {_, _, Count} when is_integer(Count), Count > 0 -> Count; _ -> null end end,
Lasts = fun(Q) -> amqqueue:is_durable(Q) andalso amqqueue:get_exclusive_owner(Q) == none end,
Queue = fun(Q) ->
    {resource, VHost, _, Name} = amqqueue:get_name(Q),
    Shape = case {amqqueue:get_type(Q), amqqueue:get_pid(Q), amqqueue:get_type_state(Q)} of
        {rabbit_quorum_queue, {Ra, _}, #{nodes := Homes}} ->
            [#{kind => quorum, size => Size(Q, <<"x-quorum-initial-group-size">>),
               members => [Member(Ra, N) || N <- Holders(Ra, if is_map(Homes) -> maps:keys(Homes); true -> Homes end)]}];
        {rabbit_stream_queue, _, Stream} ->
            [#{kind => stream, size => Size(Q, <<"x-initial-cluster-size">>), members => Replicas(Stream)}];
        {_, Pid, _} when is_pid(Pid) -> [#{kind => classic, members => [#{node => node(Pid), state => unknown}]}
                                         || Deep orelse (Detailed andalso Lasts(Q))];
        _ -> [] end,
    [Fields#{vhost => VHost, name => Name} || Fields <- Shape] end,
Serves = rabbit:is_running(),
Queues = case Serves of
    true -> [Q || Detailed, Q <- rabbit_amqqueue:list_durable()] ++ rabbit_amqqueue:list();
    false -> [] end,
ByName = lists:sort(maps:to_list(maps:from_list([{amqqueue:get_name(Q), Q} || Q <- Queues]))),
Length = fun(Q) -> Or(#{}, fun() ->
    maps:from_list(rpc:call(node(), rabbit_amqqueue, info, [Q, [messages, message_bytes]], 500)) end) end,
Unsynced = [(Length(Q))#{vhost => VHost, name => Name, synced => Synced /= []}
            || not Deep, erlang:function_exported(amqqueue, get_slave_pids, 1), {{_, VHost, _, Name}, Q} <- ByName,
               Mirrors = [_ | _] <- [amqqueue:get_slave_pids(Q)], Synced <- [amqqueue:get_sync_slave_pids(Q)],
               Mirrors -- Synced /= []],
Khepri = Or(false, fun() -> rabbit_feature_flags:is_enabled(khepri_db, non_blocking) == true end),
Missing = [iolist_to_binary(io_lib:format("~s:~s", [M, F])) || {M, F, A} <- [
    {ra, add_member, 2}, {ra, remove_member, 2}, {ra, pipeline_command, 4}, {amqqueue, set_type_state, 2},
    {rabbit_amqqueue, update, 2}, {rabbit_amqqueue, internal_delete, 2}, {rabbit_quorum_queue, shrink_all, 1},
    {rabbit_stream_coordinator, stream_overview, 1}, {rabbit_stream_coordinator, delete_stream, 2}],
    _ <- [code:ensure_loaded(M)], not erlang:function_exported(M, F, A)],
)erl";

/// Asks all queues at once: the broker's statistics are seconds old, and call a dead queue running. With Mnesia, the
/// bindings of a queue whose node is down are only in the tables of durable routes.
constexpr auto* k_queue_details = R"erl(
Pack = fun(Term) -> base64:encode(term_to_binary(Term, [{minor_version, 2}])) end,
Ask = fun(Q, #{kind := classic, members := [#{node := N}]}) ->
          [{N, rpc:async_call(N, gen_server2, call, [amqqueue:get_pid(Q), {info, [messages, messages_persistent, consumers]}, 5000])}
           || lists:member(N, Nodes), amqqueue:get_type(Q) == rabbit_classic_queue];
         (Q, #{kind := quorum, members := Members}) ->
          [{Id, rpc:async_call(N, rabbit_fifo_client, stat, [Id, 5000])}
           || #{state := leader, node := N} <- Members, Id <- [setelement(2, amqqueue:get_pid(Q), N)]];
         (_, _) -> [] end,
Asked = [{Q, G, [A || Detailed, A <- Ask(Q, G)]} || {_, Q} <- ByName, G <- Queue(Q)],
Until = erlang:monotonic_time(millisecond) + 6000,
Answer = fun(G, []) -> G; (G, [{Whom, Request} | _]) ->
    case rpc:nb_yield(Request, max(0, Until - erlang:monotonic_time(millisecond))) of
        {value, {ok, [{_, All}, {_, Persistent}, {_, Consumers}]}} ->
            G#{members := [#{node => Whom, state => leader}], counts => [All, All - Persistent, Consumers]};
        {value, {ok, Ready, 0}} -> G#{counts => [Ready, 0, 0]};
        {value, {ok, _, Consumers}} -> case catch ra:member_overview(Whom) of
            {ok, #{machine := #{num_messages := All}}, _} -> G#{counts => [All, 0, Consumers]};
            _ -> G#{counts => [null, 0, Consumers]} end;
        {value, {badrpc, {'EXIT', {noproc, _}}}} when is_atom(Whom) -> G#{members := [#{node => Whom, state => stopped}]};
        _ -> G end end,
Copies = fun(#{<<"ha-params">> := Count}) when is_integer(Count) -> min(Count, length(Nodes));
            (#{<<"ha-params">> := Names}) -> max(1, length([N || N <- Nodes, lists:member(atom_to_binary(N, utf8), Names)]));
            (_) -> length(Nodes) end,
HasMirrors = erlang:function_exported(amqqueue, get_slave_pids, 1) andalso not Khepri,
Describe = fun(Q, G) ->
    Arguments = amqqueue:get_arguments(Q), AutoDelete = amqqueue:is_auto_delete(Q),
    Policy = case rabbit_policy:effective_definition(Q) of L when is_list(L) -> maps:from_list(L); _ -> #{} end,
    G#{definition => Pack({AutoDelete, Arguments}), auto_delete => AutoDelete,
       keys => [K || {<<"x-", K/binary>>, _, _} <- Arguments, is_binary(unicode:characters_to_binary(K))] ++ maps:keys(Policy),
       mirrors => case {G, Policy} of
           {#{kind := classic}, #{<<"ha-mode">> := _}} when HasMirrors -> [length(amqqueue:get_slave_pids(Q)), Copies(Policy) - 1];
           _ -> [0, 0] end} end,
Listed = [case Detailed andalso Lasts(Q) of true -> Describe(Q, Answer(G, A)); false -> G end || {Q, G, A} <- Asked],
Bindings = Or(null, fun() ->
    true = Detailed andalso Serves,
    Exchanges = maps:from_list([{element(2, X), Pack(lists:sublist(tuple_to_list(X), 3, 5))} || X <- rabbit_exchange:list()]),
    Routes = [B || not Khepri, Table <- [rabbit_durable_route, rabbit_semi_durable_route], {route, B, _} <- ets:tab2list(Table)],
    [[VHost, Name, element(4, X), maps:get(X, Exchanges), Pack({Key, Arguments})]
     || {binding, X, Key, {_, VHost, queue, Name}, Arguments} <- lists:usort(rabbit_binding:list_explicit() ++ Routes),
        maps:is_key(X, Exchanges), element(4, X) /= <<>>] end),
Down = maps:from_list([{N, VHost} || Detailed, Serves, N <- Nodes, [VHost | _] <- [Call(N, rabbit_vhost_sup_sup, check, [])]]),
io:format("~ncensus:~s~n", [base64:encode(iolist_to_binary(rabbit_json:encode(#{
    groups => [G || Khepri, G <- Group(metadata, rabbitmq_metadata)] ++ Group(coordinator, rabbit_stream_coordinator)
              ++ Listed,
    bindings => Bindings, down_vhosts => Down, members => [N || Detailed, Serves, N <- Or(Nodes, fun() -> Cluster(list_members, all) end)],
    has_queues => Serves, unsynced => Unsynced, missing => Missing,
    can_force => erlang:function_exported(ra_server_proc, force_shrink_members_to_current_member, 1)})))]).
)erl";

Replica replica_in(nlohmann::json const& member)
{
    using State = Replica::State;
    static std::map<std::string, State> const states{
        {"unknown", State::unknown},          {"stopped", State::stopped}, {"syncing", State::syncing},
        {"receive_snapshot", State::syncing}, {"recover", State::syncing}, {"recovered", State::syncing},
        {"follower", State::follower},        {"leader", State::leader}};
    auto const state = states.find(member.at("state").get<std::string>());
    Replica replica{.node = member.at("node").get<std::string>(),
                    .state = state == states.end() ? State::electing : state->second};
    if (member.contains("term")) {
        replica.position.emplace(member.at("term").get<std::uint64_t>(), member.at("index").get<std::uint64_t>());
    }
    if (auto const messages = member.find("messages"); messages != member.end() && messages->is_number_unsigned()) {
        replica.messages = messages->get<std::uint64_t>();
    }
    replica.is_lost = member.value("lost", false);
    replica.pending = member.value("pending", std::uint64_t{0});
    return replica;
}

QueueDetails details_in(nlohmann::json const& entry, ReplicaGroup const& queue)
{
    auto const keys = entry.at("keys").get<std::set<std::string>>();
    bool const is_stream = queue.kind == GroupKind::stream;
    QueueDetails details{.definition = entry.at("definition").get<std::string>(),
                         .is_temporary = entry.at("auto_delete").get<bool>() || keys.contains("expires"),
                         .has_retention = is_stream ? keys.contains("max-age") || keys.contains("max-length-bytes")
                                                    : keys.contains("message-ttl"),
                         .mirrors = entry.at("mirrors").at(0).get<std::size_t>(),
                         .wanted_mirrors = entry.at("mirrors").at(1).get<std::size_t>()};
    if (auto const counts = entry.find("counts"); counts != entry.end()) {
        if (!counts->at(0).is_null()) {
            details.messages = counts->at(0).get<std::uint64_t>();
        }
        details.transient = counts->at(1).get<std::uint64_t>();
        details.has_consumers = counts->at(2) != 0;
    }
    for (auto const& member : queue.members) {
        if (is_stream && member.state == Replica::State::leader) {
            details.messages = member.messages;
        }
    }
    return details;
}

void add_bindings(Census& census, nlohmann::json const& rows)
{
    std::map<QueueKey, std::set<Binding>> bindings;
    for (auto const& row : rows) {
        auto const [vhost, queue, exchange, definition, rest] = row.get<std::array<std::string, 5>>();
        bindings[{vhost, queue}].insert(
            {.exchange = exchange, .exchange_definition = definition, .key_and_arguments = rest});
    }
    for (auto& group : census.groups) {
        auto const& own = bindings[group.key()];
        group.details.bindings.assign(own.begin(), own.end());
    }
    census.has_bindings = rows.is_array();
}

ReplicaGroup group_in(nlohmann::json const& entry)
{
    static std::map<std::string, GroupKind> const kinds{{"metadata", GroupKind::metadata},
                                                        {"coordinator", GroupKind::coordinator},
                                                        {"quorum", GroupKind::quorum},
                                                        {"stream", GroupKind::stream},
                                                        {"classic", GroupKind::classic}};
    ReplicaGroup group{.kind = kinds.at(entry.at("kind").get<std::string>()),
                       .vhost = entry.value("vhost", ""),
                       .name = entry.value("name", "")};
    if (auto const size = entry.find("size"); size != entry.end() && size->is_number_unsigned()) {
        group.declared_size = size->get<std::size_t>();
    }
    for (auto const& member : entry.at("members")) {
        group.members.push_back(replica_in(member));
    }
    if (entry.contains("definition")) {
        group.details = details_in(entry, group);
    }
    return group;
}

} // namespace

Replica const* ReplicaGroup::on(std::string const& node) const
{
    auto const found = std::ranges::find(members, node, &Replica::node);
    return found == members.end() ? nullptr : &*found;
}

ReplicaGroup const* Census::find(ReplicaGroup::Kind kind) const
{
    auto const found = std::ranges::find(groups, kind, &ReplicaGroup::kind);
    return found == groups.end() ? nullptr : &*found;
}

bool ReplicaGroup::has_leader() const
{
    return std::ranges::find(members, Replica::State::leader, &Replica::state) != members.end();
}

std::map<QueueKey, ReplicaGroup const*> Census::queues() const
{
    std::map<QueueKey, ReplicaGroup const*> found;
    for (auto const& group : groups) {
        if (group.is_queue()) {
            found[group.key()] = &group;
        }
    }
    return found;
}

std::string labels_of(std::vector<ReplicaGroup const*> const& groups)
{
    std::vector<std::string> labels;
    std::ranges::transform(groups, std::back_inserter(labels), [](auto const* group) { return label_of(*group); });
    return base::first_few(labels, 3);
}

std::string label_of(ReplicaGroup const& group)
{
    if (!group.is_queue()) {
        return group.kind == GroupKind::metadata ? "the metadata store" : "the stream coordinator";
    }
    return fmt::format(R"({} "{}" in vhost "{}")", group.kind == GroupKind::stream ? "stream" : "queue", group.name,
                       group.vhost);
}

std::vector<std::string> census_command(std::vector<std::string> const& nodes, CensusDepth depth)
{
    constexpr std::array k_depths{"states", "inventory", "positions"};
    return eval_command(std::string(k_census) + k_queue_details,
                        {nodes.empty() ? "running" : fmt::format("{}", fmt::join(nodes, ",")),
                         k_depths.at(static_cast<std::size_t>(depth))});
}

Census parse_census(std::string_view output)
{
    constexpr std::string_view k_mark = "\ncensus:";
    auto const mark = output.find(k_mark);
    output.remove_prefix(mark == std::string_view::npos ? output.size() : mark + k_mark.size());
    auto const text = base::from_base64(output.substr(0, output.find_first_of("\r\n"))).value_or("");
    try {
        auto const answer = base::required_json<nlohmann::json>(text);
        Census census{.groups = {},
                      .has_queues = answer.at("has_queues").get<bool>(),
                      .can_force = answer.at("can_force").get<bool>(),
                      .missing_functions = answer.value("missing", std::vector<std::string>{})};
        for (auto const& entry : answer.at("groups")) {
            census.groups.push_back(group_in(entry));
        }
        add_bindings(census, answer.value("bindings", nlohmann::json()));
        census.members = answer.value("members", census.members);
        census.down_vhosts = answer.value("down_vhosts", census.down_vhosts);
        for (auto const& entry : answer.value("unsynced", nlohmann::json::array())) {
            auto& queue =
                census.unsynced.emplace_back(UnsyncedQueue{.vhost = entry.at("vhost").get<std::string>(),
                                                           .name = entry.at("name").get<std::string>(),
                                                           .has_synced_mirror = entry.at("synced").get<bool>()});
            if (entry.value("messages", nlohmann::json()).is_number_unsigned()) {
                queue.messages = entry.at("messages").get<std::uint64_t>();
                queue.bytes = entry.at("message_bytes").get<std::uint64_t>();
            }
        }
        return census;
    } catch (std::exception const&) { // JSON of another form, or an unknown kind
        throw base::Error(base::ExitCode::unavailable, "cannot read the answer of rabbitmqctl eval");
    }
}

Census take_census(runner::Runner& runner, std::vector<std::string> const& nodes, CensusDepth depth,
                   base::TimePoint deadline, base::Stop const& stop)
{
    runner::Job const job{.argv = census_command(nodes, depth), .input = {}, .deadline = deadline};
    return parse_census(runner::run_well(runner, nodes.front(), job, stop));
}

} // namespace rmqha::recover
