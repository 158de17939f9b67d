#include "runner/question.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "erlang/eval.hpp"

#include <fmt/format.h>

#include <random>
#include <ranges>

namespace rmqha::runner {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t k_script_word = 2; // of an eval_command(); "--" and the values follow

std::chrono::seconds seconds_until(base::TimePoint deadline)
{
    return std::clamp<std::chrono::seconds>(
        std::chrono::ceil<std::chrono::seconds>(deadline - std::chrono::steady_clock::now()), 1s, 1h);
}

/// A node goes on evaluating when its caller has gone.
Job with_time_limit(Job job)
{
    job.argv.at(k_script_word)
        .insert(0, fmt::format("timer:kill_after({}), ", base::milliseconds(seconds_until(job.deadline) + 1s).count()));
    job.is_question = false;
    return job;
}

Job erl_call_of(std::string const& node, std::string const& home, Job const& job)
{
    std::string values;
    for (auto const& value : job.argv | std::views::drop(k_script_word + 2)) {
        values += value + '\0';
    }
    // Logs take such a name for that of a tool. Each name costs the node an atom, so there are no more than its tools
    // use.
    constexpr unsigned k_names = 1024;
    Job call{.argv = {"erl_call", node.substr(node.find('@') + 1).contains('.') ? "-name" : "-sname", node, "-h",
                      fmt::format("rabbitmqcli-{}-rmqha", std::random_device()() % k_names), "-timeout",
                      std::to_string(seconds_until(job.deadline).count()), "-fetch_stdout", "-no_result_term", "-e"},
             .input = fmt::format(R"(_1 = base64:decode("{}"), _2 = base64:decode("{}"), _3 = base64:decode("{}"), {})"
                                  "\n",
                                  base::to_base64(node), base::to_base64(job.argv.at(k_script_word)),
                                  base::to_base64(values), erlang::k_answer.text),
             .deadline = job.deadline};
    if (!home.empty()) {
        call.argv.insert(call.argv.begin(), {"env", "HOME=" + home});
    }
    return call;
}

/// erl_call has no TLS, and the node would log its attempt as a refused client.
Job unless_tls(Job call)
{
    call.argv.insert(call.argv.begin(),
                     {"sh", "-c", R"(grep -aqs 'proto_dist.inet6*_[t]ls' /proc/[0-9]*/cmdline || exec "$@")", "sh"});
    return call;
}

/// Nothing if the node has not evaluated the script.
std::optional<base::Finished> answer_in(std::string const& output)
{
    constexpr std::string_view k_mark = "rmqha-status:";
    auto const end = output.rfind(k_mark);
    if (end == std::string::npos) {
        return std::nullopt;
    }
    return base::Finished{
        .status = output[end + k_mark.size()] == '0' ? 0 : 70, .output = output.substr(0, end), .errors = {}};
}

} // namespace

base::Finished Questions::ask(std::string const& node, std::string const& home, Job const& question,
                              std::function<base::Finished(Job const&)> const& run)
{
    constexpr int k_most_misses = 2; // the first may be that of a node which came up in between
    constexpr auto k_first_wait =
        5s; // erl_call has no time limit for the handshake alone, which a hung node never ends
    auto record = [&] {
        std::lock_guard const lock(m_mutex);
        return m_records[node];
    }();
    auto const remember = [&] {
        std::lock_guard const lock(m_mutex);
        m_records[node] = record;
    };
    if (record.misses < k_most_misses) {
        auto job = question;
        if (!record.has_answered) {
            job.deadline = std::min(job.deadline, std::chrono::steady_clock::now() + k_first_wait);
        }
        std::optional<base::Finished> answer;
        try {
            auto const call = erl_call_of(node, home, with_time_limit(job));
            answer = answer_in(run(record.has_answered || home.empty() ? call : unless_tls(call)).output);
        } catch (base::Error const&) { // if rabbitmqctl fails too, it says why
        }
        record = {.has_answered = answer.has_value(), .misses = answer ? 0 : record.misses};
        remember();
        if (answer) {
            return *std::move(answer);
        }
    }
    auto finished = run(with_time_limit(question));
    record.misses += finished.status == 0 ? 1 : 0;
    remember();
    return finished;
}

} // namespace rmqha::runner
