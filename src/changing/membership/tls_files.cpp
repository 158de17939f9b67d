#include "membership/tls_files.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "membership/work.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::membership {
namespace {

constexpr auto* k_tls_settings = "/etc/rabbitmq/conf.d/30-tls.conf";

class Installing final : public MemberWork {
public:
    Installing(std::vector<HostFile> const& files, procedure::World const& world)
        : MemberWork(world), m_differing(differing(placed(files)))
    {
    }

    std::vector<HostFile> const& differing() const { return m_differing; }

    procedure::Decision next() override
    {
        if (m_differing.empty()) {
            return procedure::Done{};
        }
        auto const node = m_differing.front().node;
        procedure::Step step{.code = "install", .node = node, .reason = "TLS files differ", .loss = {}, .commands = {}};
        for (auto const& file : m_differing) {
            if (file.node == node) {
                std::ranges::copy(write_commands(file, m_world.runner.cookie_file(node)),
                                  std::back_inserter(step.commands));
            }
        }
        return step;
    }

    std::optional<procedure::Stuck> take(procedure::Step const& step) override
    {
        MemberWork::take(step);
        for (auto const& file : m_differing) {
            if (file.node == step.node && differs(file)) {
                return procedure::Stuck{file.node, fmt::format("{} differs from what was written", file.path),
                                        "Check what else changes this file."};
            }
        }
        std::erase_if(m_differing, [&](HostFile const& file) { return file.node == step.node; });
        return std::nullopt;
    }

private:
    /// A node may read its further settings from another directory.
    std::vector<HostFile> placed(std::vector<HostFile> files) const
    {
        for (auto& file : files) {
            if (file.path == k_tls_settings) {
                std::filesystem::path settings =
                    m_world.runner.places(file.node, m_lookout.look_until(), m_world.stop).settings;
                file.path = settings.empty() ? file.path : settings.replace_filename("30-tls.conf").string();
            }
        }
        return files;
    }

    bool differs(HostFile const& file) const
    {
        return read_host_file(m_world.runner, file.node, file.path, m_lookout.look_until(), m_world.stop) != file.text;
    }

    std::vector<HostFile> differing(std::vector<HostFile> files) const
    {
        std::erase_if(files, [this](HostFile const& file) { return !differs(file); });
        return files;
    }

    std::vector<HostFile> m_differing;
};

} // namespace

std::vector<HostFile> tls_files_for(std::filesystem::path const& directory, std::string const& node,
                                    std::string const& address)
{
    auto const in_name = node.substr(node.find('@') + 1);
    bool const by_name = !std::filesystem::exists(directory / address) && std::filesystem::exists(directory / in_name);
    auto const& host = by_name ? in_name : address;
    std::vector<HostFile> files;
    for (auto const& [source, path] : {std::pair(directory / "ca.pem", "/etc/rabbitmq/tls/ca.pem"),
                                       {directory / host / "key.pem", "/etc/rabbitmq/tls/key.pem"},
                                       {directory / host / "cert.pem", "/etc/rabbitmq/tls/cert.pem"},
                                       {directory / "tls.conf", k_tls_settings}}) {
        auto const text = base::read_file(source);
        if (!text) {
            throw base::Error(base::ExitCode::config, fmt::format("cannot read {}: no such file", source.string()),
                              "Create it: " +
                                  base::command("rmqha cluster tls init {} -o {}", host, directory.string()));
        }
        files.push_back({.node = node, .path = path, .text = *text});
    }
    return files;
}

Installation install_files(std::vector<HostFile> const& files, procedure::World const& world)
{
    Installing installing(files, world);
    Installation installation{.written = installing.differing(), .outcome = {}};
    installation.outcome = procedure::run(installing, world);
    if (!world.dry_run) {
        installation.written.resize(installation.written.size() - installing.differing().size());
    }
    return installation;
}

} // namespace rmqha::membership
