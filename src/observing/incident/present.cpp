#include "incident/present.hpp"

#include "base/last_line.hpp"
#include "erlang/eval.hpp"
#include "runner/question.hpp"
#include "runner/startup_output.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>

namespace rmqha::incident {
namespace {

using runner::ProcessState;

void ask_whether_it_serves(Present& present, runner::Runner& runner, base::TimePoint deadline, base::Stop const& stop)
{
    auto const said =
        runner.run(present.node, runner::question(erlang::eval_command(erlang::k_is_running), deadline), stop);
    auto const answer = base::last_line(said.output);
    present.serves = answer == "true";
    if (!present.serves && answer != "false") {
        present.gap = fmt::format("{}: has a process, but does not answer rabbitmqctl: {}", present.node,
                                  runner::complaint_in(said));
    }
}

constexpr auto k_host_time = std::chrono::seconds(45);

void add_blockages(Present& present, std::vector<Present> const& all, runner::Runner& runner,
                   logs::LogReader::Patience patience)
{
    std::vector<std::string> peers;
    for (auto const& other : all) {
        if (other.serves) {
            peers.push_back(other.node);
        }
    }
    try {
        auto const deadline = std::min(patience.deadline, std::chrono::steady_clock::now() + k_host_time);
        if (!peers.empty()) {
            present.blockages =
                try_peers(runner, present.node, peers, deadline, patience.stop).value_or(Reach{}).blockages;
        }
    } catch (base::Error const&) { // it is reported as down all the same
    }
}

Present present_of(runner::Runner& runner, std::string const& node, bool is_seen, logs::LogReader::Patience patience)
{
    auto const deadline = std::min(patience.deadline, std::chrono::steady_clock::now() + k_host_time);
    Present present{.node = node, .serves = is_seen};
    try {
        present.status = runner.status(node, deadline, patience.stop);
        auto const& supervision = present.status.supervision;
        bool const is_starting = supervision && supervision->starting;
        if (!is_seen && present.status.process == ProcessState::running && !is_starting) {
            ask_whether_it_serves(present, runner, deadline, patience.stop);
        } else if (!is_seen && supervision && supervision->refusal.empty() &&
                   (!supervision->result.empty() || supervision->restarts > 0)) {
            auto const places = runner.places(node, deadline, patience.stop);
            present.last_words =
                runner::last_words_in(runner::read_startup_output(runner, node, places, deadline, patience.stop));
        }
    } catch (base::Error const& error) {
        present.gap = is_seen ? "" : error.what();
    }
    return present;
}

} // namespace

std::vector<Present> presents_of(runner::Runner& runner, std::vector<std::string> const& nodes,
                                 std::set<std::string> const& serving, logs::LogReader::Patience patience)
{
    std::vector<std::future<Present>> hosts;
    hosts.reserve(nodes.size());
    for (auto const& node : nodes) {
        hosts.push_back(
            std::async(std::launch::async, [&] { return present_of(runner, node, serving.contains(node), patience); }));
    }
    std::vector<Present> presents;
    std::ranges::transform(hosts, std::back_inserter(presents), [](auto& host) { return host.get(); });
    for (auto& one : presents) {
        if (!one.serves && one.status.process == ProcessState::running && one.gap.empty()) {
            add_blockages(one, presents, runner, patience);
        }
    }
    return presents;
}

void add_cookies(std::vector<Present>& nodes, runner::Runner& runner, std::vector<logs::Cause> const& causes,
                 logs::LogReader::Patience patience)
{
    if (std::ranges::count(causes, "COOKIE-MISMATCH", &logs::Cause::code) == 0) {
        return;
    }
    for (auto& one : nodes) {
        auto const text = runner.read_all(one.node, {{runner.cookie_file(one.node)}}, patience.deadline, patience.stop);
        if (auto const* const cookie = std::get_if<std::string>(text.data())) {
            one.cookie = cookie->substr(0, cookie->find_last_not_of("\r\n") + 1);
        }
    }
}

} // namespace rmqha::incident
