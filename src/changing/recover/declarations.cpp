#include "recover/declarations.hpp"

#include "recover/erlang.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::recover {
namespace {

/// A queue without x-queue-type is classic, whatever its vhost's default has become. An auto-delete exchange goes with
/// its last binding.
constexpr std::string_view k_declare_queues = R"erl(
Unpack = fun(Text) -> binary_to_term(base64:decode(Text)) end,
Homes = fun(Q) -> [atom_to_binary(N, utf8) || N <- case amqqueue:get_type_state(Q) of
    #{nodes := Nodes} when is_map(Nodes) -> maps:keys(Nodes);
    #{nodes := Nodes} -> Nodes;
    _ -> [node(amqqueue:get_pid(Q))] end] end,
Bind = fun Bind({B = {_, X, _, _, _}, {Fields, Upstream}}) ->
    [begin apply(rabbit_exchange, declare, [X | Fields] ++ [<<"rmqha">>]), lists:foreach(Bind, Upstream) end
     || rabbit_exchange:lookup(X) == {error, not_found}],
    ok = rabbit_binding:add(B, <<"rmqha">>) end,
Declare = fun(VHost, Queue, [Definition]) ->
    [Delete(Q) || {ok, Q} <- [Lookup(VHost, Queue)], Homes(Q) == [_1]],
    {AutoDelete, Arguments} = Unpack(Definition),
    Type = [{<<"x-queue-type">>, longstr, <<"classic">>} || not lists:keymember(<<"x-queue-type">>, 1, Arguments),
            lists:member(catch rabbit_vhost:default_queue_type(VHost), [<<"quorum">>, <<"stream">>, rabbit_quorum_queue, rabbit_stream_queue])],
    [{_, _} = rabbit_amqqueue:declare(rabbit_misc:r(VHost, queue, Queue), true, AutoDelete, Type ++ Arguments, none, <<"rmqha">>)
     || Lookup(VHost, Queue) == {error, not_found}];
  (VHost, Queue, [Exchange, Definition, Binding]) ->
    X = rabbit_misc:r(VHost, exchange, Exchange), {Key, Arguments} = Unpack(Binding),
    Bind({{binding, X, Key, rabbit_misc:r(VHost, queue, Queue), Arguments}, Unpack(Definition)}) end,
lists:foreach(fun([VHost, Queue | Rest]) ->
    try true = rabbit_vhost:exists(VHost), Declare(VHost, Queue, Rest) catch _:Why -> Skip(VHost, Queue, Why) end end,
    rabbit_json:decode(_2)).
)erl";

} // namespace

std::vector<Command> declare_commands(std::vector<ReplicaGroup> const& queues, std::string const& node,
                                      std::string const& gone)
{
    constexpr std::size_t k_batch_size = 40'000; // bytes; quoted twice, it still fits into one argument
    static auto const call =
        eval_command(fmt::format("{}{}{}{}", k_skip_queue, k_look_up_queue, k_delete_queue, k_declare_queues));
    std::vector<std::string> batches;
    auto const add = [&](std::vector<std::string> const& row) {
        bool const is_new = batches.empty() || batches.back().size() > k_batch_size;
        (is_new ? batches.emplace_back("[") : batches.back() += ",") += nlohmann::json(row).dump(-1, ' ', true);
    };
    for (auto const& queue : queues) {
        add({queue.vhost, queue.name, queue.details.definition});
        for (auto const& binding : queue.details.bindings) {
            add({queue.vhost, queue.name, binding.exchange, binding.exchange_definition, binding.key_and_arguments});
        }
    }
    std::vector<Command> commands;
    for (auto const& batch : batches) {
        auto argv = call;
        argv.insert(argv.end(), {"--", gone.empty() ? "none" : gone, batch + "]"});
        commands.push_back({node, std::move(argv)});
    }
    return commands;
}

std::optional<Step> declare_step(Facts const& facts, Tried const& tried)
{
    constexpr int k_attempts = 2;
    auto const& node = facts.serving().front()->name;
    if (facts.undeclared.empty() || tried.times("declare", node) >= k_attempts) {
        return std::nullopt;
    }
    std::vector<ReplicaGroup const*> queues;
    std::ranges::transform(facts.undeclared, std::back_inserter(queues), [](auto const& queue) { return &queue; });
    return Step{.code = "declare",
                .node = node,
                .reason = "an earlier step has deleted " + labels_of(queues),
                .loss = {},
                .commands = declare_commands(facts.undeclared, node),
                .finishing = true,
                .is_checked = true};
}

} // namespace rmqha::recover
