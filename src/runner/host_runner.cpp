#include "runner/host_access.hpp"
#include "runner/make.hpp"
#include "runner/service.hpp"
#include "runner/ssh.hpp"
#include "runner/startup_output.hpp"
#include "runner/tool.hpp"
#include "runner/words.hpp"

#include "base/error.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::runner {

using base::Error;
using base::ExitCode;

namespace {

class HostRunner final : public Runner {
public:
    HostRunner(config::Settings const& settings, OwnCommands const& own, std::shared_ptr<tunnel::SshMasters> masters)
        : m_settings(settings.runner),
          m_access(settings, std::move(masters)),
          m_service(make_service(m_settings, own, m_access))
    {
    }

    base::Finished run(std::string const& node, Job const& job, base::Stop const& stop) override
    {
        auto meant = job;
        meant.argv = asking(node, job.argv);
        return m_access.run(node, meant, stop);
    }

    void act(std::string const& node, Act act, base::TimePoint deadline, base::Stop const& stop) override
    {
        m_service->act(node, act, deadline, stop);
    }

    Status status(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override
    {
        return m_service->status(node, deadline, stop);
    }

    std::string startup_output(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override
    {
        return read_startup_output(m_access, m_settings, node, deadline, stop);
    }

    Places places(std::string const& node) const override
    {
        return {.log = fmt::format("{}/{}.log", m_settings.log_folder, node),
                .output = {}, // see startup_output()
                .data = fmt::format("{}/mnesia/{}", m_settings.home, node),
                .cookie = m_settings.home + "/.erlang.cookie",
                .settings = "/etc/rabbitmq/conf.d/90-rmqha.conf",
                .status_command = m_access.typed(node, {"systemctl", "status", m_settings.service})};
    }

    std::unique_ptr<Stream> read(std::string const& node, std::string const& path, std::uint64_t most) override
    {
        return m_access.read(node, path, in_english(tail_of(path, most)));
    }

    std::string describe(std::string const& node, std::vector<std::string> const& argv) const override
    {
        return m_access.typed(node, asking(node, argv));
    }

    std::string describe(std::string const& node, Act act) const override { return m_service->describe(node, act); }

private:
    config::RunnerSettings const m_settings;
    HostAccess const m_access;
    std::unique_ptr<Service> const m_service;
};

} // namespace

std::vector<std::string> node_names(config::Settings const& settings)
{
    std::vector<std::string> names;
    for (auto const& node : settings.nodes) {
        auto name = node_name(node, own_host_name());
        if (std::ranges::find(names, name) != names.end()) {
            throw Error(ExitCode::usage, fmt::format("{}: two nodes would be called {}", config::label(node), name),
                        "Give their names: --node HOST,name=rabbit@HOST");
        }
        names.push_back(std::move(name));
    }
    return names;
}

std::unique_ptr<Runner> make_host_runner(config::Settings const& settings, OwnCommands const& own,
                                         std::shared_ptr<tunnel::SshMasters> masters)
{
    return std::make_unique<HostRunner>(settings, own,
                                        masters ? std::move(masters) : std::make_shared<tunnel::SshMasters>());
}

} // namespace rmqha::runner
