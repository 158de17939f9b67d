#pragma once

#include "runner/runner.hpp"

#include <map>
#include <mutex>

namespace rmqha::runner {

/// The job for an erlang::eval_command() that changes nothing. Its evaluation ends at the deadline. A runner gets the
/// answer from erl_call, which takes milliseconds and 2 MiB, and starts rabbitmqctl only where that fails. Pure.
inline Job question(std::vector<std::string> eval_command, base::TimePoint deadline)
{
    return {.argv = std::move(eval_command), .input = {}, .deadline = deadline, .is_question = true};
}

/// The two ways to ask a node, for the runners. Thread-safe.
class Questions {
public:
    /// `run` takes a job to the node's host, where `home` has the Erlang cookie; empty in a local cluster, whose `run`
    /// sets HOME.
    base::Finished ask(std::string const& node, std::string const& home, Job const& question,
                       std::function<base::Finished(Job const&)> const& run);

private:
    struct Record {
        bool has_answered = false; ///< the last call of erl_call
        int misses = 0;            ///< questions that only rabbitmqctl got through
    };
    std::mutex m_mutex;
    std::map<std::string, Record> m_records; ///< by node
};

} // namespace rmqha::runner
