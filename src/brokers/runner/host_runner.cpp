#include "base/error.hpp"
#include "runner/host_access.hpp"
#include "runner/host_places.hpp"
#include "runner/make.hpp"
#include "runner/question.hpp"
#include "runner/service.hpp"
#include "runner/ssh.hpp"
#include "runner/tool.hpp"
#include "runner/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>

namespace rmqha::runner {

using base::Error;
using base::ExitCode;

namespace {

/// Packages run rabbitmq-plugins as root, and it writes the list of plugins anew, which the broker must be able to
/// read.
std::vector<std::string> on_host(std::string const& node, std::vector<std::string> const& argv)
{
    auto words = asking(node, argv);
    if (argv.at(0) == "rabbitmq-plugins") {
        words.insert(words.begin(), {"sh", "-c", R"(umask 022; exec "$@")", "sh"});
    }
    return words;
}

class HostRunner final : public Runner {
public:
    HostRunner(config::Settings const& settings, OwnCommands const& own, std::shared_ptr<tunnel::SshMasters> masters)
        : m_settings(settings.runner),
          m_access(settings, std::move(masters)),
          m_places(m_access, m_settings, own.start),
          m_service(make_service(m_settings, own, m_access, m_places))
    {
    }

    base::Finished run(std::string const& node, Job const& job, base::Stop const& stop) override
    {
        if (job.is_question) {
            return m_questions.ask(node, m_settings.home, job, [&](Job const& one) { return run(node, one, stop); });
        }
        auto meant = job;
        meant.argv = on_host(node, job.argv);
        return m_access.run(node, meant, stop);
    }

    void act(std::string const& node, Act act, base::TimePoint deadline, base::Stop const& stop) override
    {
        m_service->act(node, act, deadline, stop);
    }

    std::vector<std::unique_ptr<Stream>> lock_hosts(base::Stop const& stop) override
    {
        std::vector<std::future<std::unique_ptr<Stream>>> pending;
        for (auto const& node : node_names(m_access.settings())) {
            pending.push_back(std::async(std::launch::async, [&, node] { return m_access.lock(node, stop); }));
        }
        std::vector<std::unique_ptr<Stream>> locks;
        std::ranges::transform(pending, std::back_inserter(locks), [](auto& one) { return one.get(); });
        return locks;
    }

    Status status(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override
    {
        return m_service->status(node, deadline, stop);
    }

    std::string cookie_file(std::string const& /*node*/) const override { return m_settings.home + "/.erlang.cookie"; }

    Places places(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override
    {
        return m_places.actual(
            node, [&] { return status(node, deadline, stop); }, deadline, stop);
    }

    std::unique_ptr<Stream> read(std::string const& node, std::string const& path, std::uint64_t most) override
    {
        return m_access.read(node, path, command_to_read({path, most}));
    }

    std::vector<FileText> read_all(std::string const& node, std::vector<FileEnd> const& files, base::TimePoint deadline,
                                   base::Stop const& stop) override
    {
        std::vector<HostAccess::Words> commands;
        std::ranges::transform(files, std::back_inserter(commands),
                               [this](auto const& file) { return command_to_read(file); });
        std::vector<FileText> texts;
        try {
            for (auto const& result : m_access.run_all(node, commands, deadline, stop)) {
                texts.push_back(text_read(result, node, files.at(texts.size()).path));
            }
        } catch (Error const& error) {
            texts.assign(files.size(), error);
        }
        return texts;
    }

    std::unique_ptr<Stream> read_journal(std::string const& node, std::vector<std::string> const& options) override
    {
        return m_access.read(node, "the journal", journalctl(options));
    }

    std::string describe(std::string const& node, std::vector<std::string> const& argv) const override
    {
        return m_access.typed(node, on_host(node, argv));
    }

    std::string describe(std::string const& node, Act act) const override { return m_service->describe(node, act); }

private:
    HostAccess::Words journalctl(std::vector<std::string> options) const
    {
        // Without -a, lines with colours are left out.
        options.insert(options.begin(), {"journalctl", "-qa", "-o", "short-iso-precise", "-u", m_settings.service});
        return options;
    }

    HostAccess::Words command_to_read(FileEnd const& file) const
    {
        constexpr std::uint64_t k_line_size = 200;
        constexpr std::uint64_t k_most_lines = 500'000;
        return file.path == m_places.journal()
                   ? journalctl({"-n", std::to_string(std::min(file.most / k_line_size + 1, k_most_lines))})
                   : in_english(tail_of(file.path, file.most));
    }

    config::RunnerSettings const m_settings;
    HostAccess const m_access;
    Questions m_questions;
    HostPlaces m_places;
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
