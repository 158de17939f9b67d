#pragma once

#include "runner/environment.hpp"
#include "runner/host_access.hpp"

#include <functional>
#include <map>
#include <mutex>
#include <string>

namespace rmqha::runner {

/// Finds out where nodes on hosts keep their data, logs and settings, once for each. Thread-safe. Throws only if a host
/// cannot be reached: what may not be read there is Places::doubt.
class HostPlaces {
public:
    /// `start`: the user's command that starts a node, which may set variables. `access` must outlive this.
    HostPlaces(HostAccess const& access, config::RunnerSettings settings, std::string start)
        : m_access(access), m_settings(std::move(settings)), m_start(std::move(start))
    {
    }

    /// Where its next start will put them, by its unit, rabbitmq-env.conf and rabbitmq.conf.
    Places configured(std::string const& node, base::TimePoint deadline, base::Stop const& stop);
    /// Where they are. A node that runs is asked, unless the files that it has open confirm its configuration.
    Places actual(std::string const& node, std::function<Status()> const& status, base::TimePoint deadline,
                  base::Stop const& stop);
    /// As last found out, or else as packages have them. Asks nothing.
    Places known(std::string const& node);

    /// What Places::log is when the journal has the log.
    std::string journal() const;

private:
    Places defaults(std::string const& node) const;
    Places read_configuration(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const;
    std::optional<Environment> run_script(std::string const& node, std::string const& script, base::TimePoint deadline,
                                          base::Stop const& stop) const;
    bool has_them_open(std::string const& node, Places const& places, std::string const& pid, base::TimePoint deadline,
                       base::Stop const& stop) const;
    void ask_node(std::string const& node, Places& places, base::TimePoint deadline, base::Stop const& stop) const;
    bool holds(std::string const& node, HostAccess::Words const& test, base::TimePoint deadline,
               base::Stop const& stop) const;
    bool moves_data(std::string const& node, Places const& now, Places const& next, base::TimePoint deadline,
                    base::Stop const& stop) const;
    void set_log(std::string const& node, Places& places, std::string const& file) const;

    HostAccess const& m_access;
    config::RunnerSettings const m_settings;
    std::string const m_start;
    std::mutex m_mutex;
    std::map<std::string, Places> m_configured;
    std::map<std::string, Places> m_actual;
};

} // namespace rmqha::runner
