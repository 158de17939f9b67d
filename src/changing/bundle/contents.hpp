#pragma once

#include "bundle/archive.hpp"
#include "bundle/redactor.hpp"

#include <functional>
#include <map>
#include <memory>

namespace rmqha::runner {
class Runner;
}
namespace rmqha::session {
class Session;
}

namespace rmqha::bundle {

struct Missing {
    std::string part;
    std::string reason;
};

/// The files of a bundle while they are collected. No method throws Error: what fails is missing.
class Contents {
public:
    explicit Contents(session::Session& session) : m_session(session) {}

    /// Runs `collect`, which calls add().
    void attempt(std::string const& part, std::function<void()> const& collect);
    void add(std::string path, std::string text) { m_files.push_back({std::move(path), std::move(text)}); }

    void add_definitions(base::TimePoint deadline);
    /// The settings and the last `log_bytes` of the log of each node. All hosts are asked at once.
    void add_hosts(std::shared_ptr<runner::Runner> const& runner, std::vector<std::string> const& nodes,
                   std::uint64_t log_bytes, base::TimePoint deadline);

    /// Without secrets, and after a README.txt that lists them and what is missing.
    std::vector<File> files();
    std::vector<Missing> const& missing() const { return m_missing; }
    /// Files that a node reads at boot, and that cannot be cleared of secrets: "/etc/rabbitmq/advanced.config of NODE".
    std::vector<std::string> const& left_out() const { return m_left_out; }

private:
    void add_logs(std::shared_ptr<runner::Runner> const& runner, std::vector<std::string> const& nodes,
                  std::uint64_t bytes, base::TimePoint deadline);

    session::Session& m_session;
    Redactor m_redactor;
    std::vector<File> m_files;
    std::vector<Missing> m_missing;
    std::vector<std::string> m_left_out;
    std::map<std::string, std::string> m_periods; ///< that the logs cover, by path
};

} // namespace rmqha::bundle
