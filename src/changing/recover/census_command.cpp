#include "recover/census.hpp"
#include "recover/erlang.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>

namespace rmqha::recover {
namespace {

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
    #{Name := Row} when not Deep -> #{node => N, state => element(2, Row)};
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
Holders = fun(_, Listed) when not Deep -> Listed; (Name, Listed) ->
    Listed ++ [N || Listed -- Nodes == Listed, N <- Nodes,
                    case Call(N, ra_directory, uid_of, [quorum_queues, Name]) of
                        undefined -> false; {badrpc, {'EXIT', {undef, _}}} -> false; _ -> true end] end,
Size = fun(Q, Key) -> case lists:keyfind(Key, 1, amqqueue:get_arguments(Q)) of
    {_, _, Count} when is_integer(Count), Count > 0 -> Count; _ -> null end end,
Queue = fun(Q) ->
    {resource, VHost, _, Name} = amqqueue:get_name(Q),
    Shape = case {amqqueue:get_type(Q), amqqueue:get_pid(Q), amqqueue:get_type_state(Q)} of
        {rabbit_quorum_queue, {Ra, _}, #{nodes := Homes}} ->
            [#{kind => quorum, size => Size(Q, <<"x-quorum-initial-group-size">>),
               members => [Member(Ra, N) || N <- Holders(Ra, if is_map(Homes) -> maps:keys(Homes); true -> Homes end)]}];
        {rabbit_stream_queue, _, Stream} ->
            [#{kind => stream, size => Size(Q, <<"x-initial-cluster-size">>), members => Replicas(Stream)}];
        {_, Pid, _} when Deep, is_pid(Pid) -> [#{kind => classic, members => [#{node => node(Pid), state => unknown}]}];
        _ -> [] end,
    [Fields#{vhost => VHost, name => Name} || Fields <- Shape] end,
Serves = rabbit:is_running(),
Get = fun(Field, Qs) -> lists:map(fun amqqueue:Field/1, Qs) end,
Found = if Serves -> rabbit_amqqueue:list(); true -> [] end ++
    if Serves, Detailed -> try rabbit_amqqueue:list_durable() catch error:undef -> ets:tab2list(rabbit_durable_queue) end; true -> [] end,
{_, Queues} = lists:unzip(lists:ukeysort(1, lists:zip(Get(get_name, Found), Found))),
{Classic, Replicated} = lists:partition(fun amqqueue:is_classic/1, Queues),
Length = fun(Q) -> Or(#{}, fun() ->
    maps:from_list(rpc:call(node(), rabbit_amqqueue, info, [Q, [messages, message_bytes]], 500)) end) end,
Mirrors = fun(Qs) -> Or(lists:duplicate(length(Qs), []), fun() -> Get(get_slave_pids, Qs) end) end,
Unsynced = [(Length(Q))#{vhost => VHost, name => Name, synced => Synced /= []}
            || not Deep, {Q, Pids = [_ | _]} <- lists:zip(Classic, Mirrors(Classic)),
               Synced <- [amqqueue:get_sync_slave_pids(Q)], Pids -- Synced /= [], {_, VHost, _, Name} <- [amqqueue:get_name(Q)]],
Khepri = Or(false, fun() -> rabbit_feature_flags:is_enabled(khepri_db, non_blocking) == true end),
Missing = [iolist_to_binary(io_lib:format("~s:~s", [M, F])) || {M, F, A} <- [
    {ra, add_member, 2}, {ra, remove_member, 2}, {ra, pipeline_command, 4}, {amqqueue, set_type_state, 2},
    {rabbit_amqqueue, update, 2}, {rabbit_amqqueue, internal_delete, 2}, {rabbit_quorum_queue, shrink_all, 1},
    {rabbit_stream_coordinator, stream_overview, 1}, {rabbit_stream_coordinator, delete_stream, 2}],
    _ <- [code:ensure_loaded(M)], not erlang:function_exported(M, F, A)],
)erl";

/// Asks all queues at once: the broker's statistics are seconds old, and call a dead queue running. With Mnesia, the
/// bindings of a queue whose node is down are only in the tables of durable routes. An auto-delete exchange goes with
/// its last queue, so its definition has the bindings that lead to it.
///
/// The broker interprets this, at a cost for each expression that grows with the variables in scope. So the work for
/// each queue stands in small functions or in those of `lists`, and queues with the same arguments and policy share a
/// "shape".
constexpr auto* k_queue_details = R"erl(
Pack = fun(Term) -> base64:encode(term_to_binary(Term, [{minor_version, 2}])) end,
Durable = if Detailed -> lists:filter(fun amqqueue:is_durable/1, Queues); true -> [] end,
Lasting = proplists:get_all_values(none, lists:zip(Get(get_exclusive_owner, Durable), Durable)),
Asked = maps:from_list(lists:zip(Nodes, Nodes)),
Leaders = (fun() -> maps:from_list([{Name, {Name, N}} || Detailed, {N, Rows = #{}} <- maps:to_list(Raft),
                                                         {Name, Row} <- maps:to_list(Rows), element(2, Row) == leader]) end)(),
Info = [{info, [messages, messages_persistent, consumers]}, 5000],
Requests = lists:zipwith(fun
    (rabbit_classic_queue, Pid) when is_map_key(node(Pid), Asked) -> {node(Pid), rpc:async_call(node(), gen_server2, call, [Pid | Info])};
    (rabbit_classic_queue, Pid) when is_pid(Pid) -> node(Pid);
    (_, {Name, _}) when is_map_key(Name, Leaders) ->
        #{Name := Id} = Leaders, {Id, rpc:async_call(node(), rabbit_fifo_client, stat, [Id, 5000])};
    (_, _) -> null end, Get(get_type, Lasting), Get(get_pid, Lasting)),
Answers = lists:map(fun({Whom, Request}) -> case rpc:yield(Request) of
        {ok, [{_, All}, {_, Persistent}, {_, Consumers}]} -> [Whom, leader, All, Persistent, Consumers];
        {ok, Ready, 0} -> [null, leader, Ready, Ready, 0];
        {ok, _, Consumers} -> case catch ra:member_overview(Whom) of
            {ok, #{machine := #{num_messages := All}}, _} -> [null, leader, All, All, Consumers];
            _ -> [null, leader, null, null, Consumers] end;
        _ when is_tuple(Whom) -> [null, unknown];
        {badrpc, {'EXIT', {noproc, _}}} -> [Whom, stopped];
        _ -> [Whom, unknown] end;
    (Home) -> [Home, unknown] end, Requests),
Copies = fun(#{<<"ha-params">> := Count}) when is_integer(Count) -> min(Count, length(Nodes));
            (#{<<"ha-params">> := Names}) -> max(1, length([N || N <- Nodes, lists:member(atom_to_binary(N, utf8), Names)]));
            (#{<<"ha-mode">> := _}) -> length(Nodes);
            (_) -> 1 end,
HasMirrors = erlang:function_exported(amqqueue, get_slave_pids, 1) andalso not Khepri,
Describe = fun({AutoDelete, Arguments, Definition}) ->
    Policy = if is_list(Definition) -> maps:from_list(Definition); true -> #{} end,
    #{definition => Pack({AutoDelete, Arguments}), auto_delete => AutoDelete, mirrors => if HasMirrors -> Copies(Policy) - 1; true -> 0 end,
      keys => [K || {<<"x-", K/binary>>, _, _} <- Arguments, is_binary(unicode:characters_to_binary(K))] ++ maps:keys(Policy)} end,
ShapeOfEach = lists:zip3(Get(is_auto_delete, Lasting), Get(get_arguments, Lasting), lists:map(fun rabbit_policy:effective_definition/1, Lasting)),
Shapes = lists:usort(ShapeOfEach), Numbers = maps:from_list(lists:zip(Shapes, lists:seq(0, length(Shapes) - 1))),
Details = lists:zipwith(fun({{_, VHost, _, Name}, One, Pids}, Answer) ->
                            [VHost, Name, map_get(One, Numbers), if is_list(Pids) -> length(Pids); true -> 0 end | Answer] end,
                        lists:zip3(Get(get_name, Lasting), ShapeOfEach, Mirrors(Lasting)), Answers),
Bindings = Or(null, fun() ->
    true = Detailed andalso Serves,
    Routes = [element(2, lists:unzip3(ets:tab2list(Table))) || not Khepri, Table <- [rabbit_durable_route, rabbit_semi_durable_route]],
    lists:flatmap(fun({binding, {_, _, _, X}, Key, {_, VHost, queue, Name}, Arguments}) -> [[VHost, Name, X, Pack({Key, Arguments})]];
                     (_) -> [] end, lists:usort(lists:append([rabbit_binding:list_explicit() | Routes]))) end),
Define = fun Define(X, Seen) ->
    [_, Name | Fields] = tuple_to_list(X),
    {lists:sublist(Fields, 5),
     [{B, Define(From, [Name | Seen])} || lists:nth(3, Fields), not lists:member(Name, Seen),
         B <- rabbit_binding:list_for_destination(Name), {ok, From} <- [rabbit_exchange:lookup(element(2, B))]]} end,
Exchanges = lists:map(fun(X) -> {_, VHost, _, Name} = element(2, X), [VHost, Name, Pack(Define(X, []))] end,
                      if is_list(Bindings) -> rabbit_exchange:list(); true -> [] end),
Down = maps:from_list([{N, VHost} || Detailed, Serves, N <- Nodes, [VHost | _] <- [Call(N, rabbit_vhost_sup_sup, check, [])]]),
io:put_chars([10, "census:", base64:encode(iolist_to_binary(rabbit_json:encode(#{
    groups => [G || Khepri, G <- Group(metadata, rabbitmq_metadata)] ++ Group(coordinator, rabbit_stream_coordinator)
              ++ lists:flatmap(Queue, if Deep -> Queues; true -> Replicated end),
    details => Details, shapes => lists:map(Describe, Shapes), exchanges => Exchanges,
    bindings => Bindings, down_vhosts => Down, members => [N || Detailed, Serves, N <- Or(Nodes, fun() -> Cluster(list_members, all) end)],
    has_delayed => Detailed andalso Serves andalso Or(false, fun() -> lists:keymember('x-delayed-message', 3, rabbit_exchange:list()) end),
    has_queues => Serves, unsynced => Unsynced, missing => Missing,
    can_force => erlang:function_exported(ra_server_proc, force_shrink_members_to_current_member, 1)}))), 10]).
)erl";

} // namespace

std::vector<std::string> census_command(std::vector<std::string> const& nodes, CensusDepth depth)
{
    constexpr std::array k_depths{"states", "inventory", "positions"};
    return eval_command(std::string(k_census) + k_queue_details,
                        {nodes.empty() ? "running" : fmt::format("{}", fmt::join(nodes, ",")),
                         k_depths.at(static_cast<std::size_t>(depth))});
}

} // namespace rmqha::recover
