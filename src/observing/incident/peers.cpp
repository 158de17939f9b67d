#include "incident/peers.hpp"

#include "erlang/eval.hpp"
#include "runner/question.hpp"

#include <fmt/format.h>

#include <sstream>

namespace rmqha::incident {
namespace {

std::string host_of(std::string const& node)
{
    return node.substr(node.find('@') + 1);
}

Reach reach_in(std::string const& output, std::string const& node)
{
    Reach reach;
    std::istringstream words(output);
    for (std::string mark; words >> mark;) {
        Blockage one{.node = node, .peer = {}};
        std::string result;
        if (mark == "io:") {
            words >> reach.bytes;
        } else if (mark == "peer:" && words >> one.peer >> result >> one.port >> one.error && result != "open") {
            one.kind = result == "unresolved" ? Blockage::Kind::unresolved
                       : result == "closed"   ? Blockage::Kind::closed
                                              : Blockage::Kind::unregistered;
            reach.blockages.push_back(std::move(one));
        }
    }
    return reach;
}

} // namespace

std::string reason_of(Blockage const& blockage)
{
    auto const host = host_of(blockage.peer);
    switch (blockage.kind) {
    case Blockage::Kind::unresolved:
        return fmt::format("cannot resolve \"{}\", the host of {} ({})", host, blockage.peer, blockage.error);
    case Blockage::Kind::closed:
        return fmt::format("cannot connect to port {} of {} ({}), though {} is running", blockage.port, host,
                           blockage.error, blockage.peer);
    case Blockage::Kind::unregistered:
        break;
    }
    return fmt::format("does not find {}: epmd at \"{}\" does not know it", blockage.peer, host);
}

base::Advice remedy_of(Blockage const& blockage)
{
    auto const here = host_of(blockage.node);
    auto const there = host_of(blockage.peer);
    if (blockage.kind == Blockage::Kind::unresolved) {
        return fmt::format("Make \"{}\" resolve on {} (/etc/hosts, DNS)", there, here);
    }
    auto const address = fmt::format("that \"{}\" resolves to the right address on {}", there, here);
    return blockage.kind == Blockage::Kind::closed
               ? fmt::format("Open port {} between {} and {} in the firewall, and check {}", blockage.port, here, there,
                             address)
               : "Check " + address;
}

std::optional<Reach> try_peers(runner::Runner& runner, std::string const& node, std::vector<std::string> const& peers,
                               base::TimePoint deadline, base::Stop const& stop)
{
    try {
        auto const said = runner.run(
            node, runner::question(erlang::eval_command(erlang::k_try_peers, {erlang::list(peers)}), deadline), stop);
        return said.status == 0 ? std::optional(reach_in(said.output, node)) : std::nullopt;
    } catch (base::Error const& error) {
        if (error.code() != base::ExitCode::timeout) {
            throw;
        }
        return std::nullopt;
    }
}

} // namespace rmqha::incident
