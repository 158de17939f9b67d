#pragma once

#include "runner/runner.hpp"

#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::test {

/// Hosts that exist in memory. A command line nobody gave an answer for ends with 0 and says nothing. What a Runner
/// does is thread-safe, what sets the scene is not.
class FakeRunner : public runner::Runner {
public:
    /// What `line` ("rabbitmqctl stop_app") gives on that node from now on; several answers are given one after the
    /// other, the last one for ever. An Error is thrown.
    void answer(std::string const& node, std::string const& line, base::RunResult result);
    void file(std::string const& node, std::string const& path, std::string content);
    void denied(std::string const& node, std::string const& path); ///< that file is there, and may not be read
    void unreachable(std::string const& node);                     ///< whatever is asked of it fails: unavailable
    void process(std::string const& node, runner::ProcessState state);
    /// The node runs in such a container or pod from now on.
    void in_container(std::string const& node, runner::Platform platform, runner::Container container = {});
    void supervised(std::string const& node, runner::Supervision supervision);

    base::Finished run(std::string const& node, runner::Job const& job, base::Stop const& stop) override;
    /// Changes the process as the act says.
    void act(std::string const& node, runner::Act act, base::TimePoint deadline, base::Stop const& stop) override;
    runner::Status status(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override;
    std::optional<runner::Container> container(std::string const& node, base::TimePoint deadline,
                                               base::Stop const& stop) override;
    /// As Debian has them.
    runner::Places places(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override;
    runner::Platform platform(std::string const& node) const override;
    std::string cookie_file(std::string const& /*node*/) const override { return "/var/lib/rabbitmq/.erlang.cookie"; }
    std::unique_ptr<runner::Stream> read(std::string const& node, std::string const& path, std::uint64_t most) override;
    std::string describe(std::string const& node, std::vector<std::string> const& argv) const override;
    std::string describe(std::string const& node, runner::Act act) const override;

    /// Everything that was run or done, in order: "rabbit@a: rabbitmqctl stop_app", "rabbit@a: start".
    std::vector<std::string> const& done() const noexcept { return m_done; }

private:
    std::recursive_mutex m_mutex;
    void require_reachable(std::string const& node) const;

    std::map<std::pair<std::string, std::string>, std::vector<base::RunResult>> m_answers;
    std::map<std::pair<std::string, std::string>, std::string> m_files;
    std::set<std::pair<std::string, std::string>> m_denied;
    std::map<std::string, runner::ProcessState> m_processes; ///< running where nothing is said
    std::map<std::string, std::pair<runner::Platform, runner::Container>> m_containers;
    std::map<std::string, runner::Supervision> m_supervisions;
    std::vector<std::string> m_unreachable;
    std::vector<std::string> m_done;
};

} // namespace rmqha::test
