#include "support/fake_runner.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::test {

using base::Error;
using base::ExitCode;

namespace {

class Text final : public runner::Stream {
public:
    explicit Text(std::string text) : m_text(std::move(text)) {}

    std::string next(base::TimePoint /*deadline*/, base::Stop const& /*stop*/) override
    {
        return std::exchange(m_text, {});
    }

private:
    std::string m_text;
};

std::string_view name_of(runner::Act act)
{
    switch (act) {
    case runner::Act::start:
        return "start";
    case runner::Act::stop:
        return "stop";
    case runner::Act::kill:
        return "kill";
    case runner::Act::pause:
        return "pause";
    case runner::Act::resume:
        return "resume";
    }
    return "";
}

} // namespace

void FakeRunner::answer(std::string const& node, std::string const& line, base::RunResult result)
{
    m_answers[{node, line}].push_back(std::move(result));
}

void FakeRunner::file(std::string const& node, std::string const& path, std::string content)
{
    m_files[{node, path}] = std::move(content);
}

void FakeRunner::denied(std::string const& node, std::string const& path)
{
    m_denied.emplace(node, path);
}

void FakeRunner::unreachable(std::string const& node)
{
    m_unreachable.push_back(node);
}

void FakeRunner::process(std::string const& node, runner::ProcessState state)
{
    m_processes[node] = state;
}

void FakeRunner::in_container(std::string const& node, runner::Platform platform, runner::Container container)
{
    m_containers[node] = {platform, std::move(container)};
}

void FakeRunner::supervised(std::string const& node, runner::Supervision supervision)
{
    m_supervisions[node] = std::move(supervision);
}

void FakeRunner::require_reachable(std::string const& node) const
{
    if (std::ranges::find(m_unreachable, node) != m_unreachable.end()) {
        throw Error(ExitCode::unavailable, node + ": connection refused");
    }
}

base::Finished FakeRunner::run(std::string const& node, runner::Job const& job, base::Stop const& /*stop*/)
{
    std::lock_guard const lock(m_mutex);
    auto const line = fmt::format("{}", fmt::join(job.argv, " "));
    m_done.push_back(node + ": " + line);
    require_reachable(node);
    auto const found = m_answers.find({node, line});
    if (found == m_answers.end()) {
        return {};
    }
    auto& answers = found->second;
    auto const result = answers.front();
    if (answers.size() > 1) {
        answers.erase(answers.begin());
    }
    if (auto const* error = std::get_if<Error>(&result)) {
        throw *error;
    }
    return std::get<base::Finished>(result);
}

void FakeRunner::act(std::string const& node, runner::Act act, base::TimePoint /*deadline*/, base::Stop const& /*stop*/)
{
    std::lock_guard const lock(m_mutex);
    m_done.push_back(fmt::format("{}: {}", node, name_of(act)));
    require_reachable(node);
    switch (act) {
    case runner::Act::start:
    case runner::Act::resume:
        m_processes[node] = runner::ProcessState::running;
        break;
    case runner::Act::stop:
    case runner::Act::kill:
        m_processes[node] = runner::ProcessState::stopped;
        break;
    case runner::Act::pause:
        m_processes[node] = runner::ProcessState::paused;
        break;
    }
}

runner::Status FakeRunner::status(std::string const& node, base::TimePoint deadline, base::Stop const& stop)
{
    std::lock_guard const lock(m_mutex);
    require_reachable(node);
    auto const found = m_processes.find(node);
    return {.process = found == m_processes.end() ? runner::ProcessState::running : found->second,
            .supervision = m_supervisions.contains(node) ? std::optional(m_supervisions.at(node)) : std::nullopt,
            .container = container(node, deadline, stop)};
}

std::optional<runner::Container> FakeRunner::container(std::string const& node, base::TimePoint /*deadline*/,
                                                       base::Stop const& /*stop*/)
{
    require_reachable(node);
    auto const found = m_containers.find(node);
    return found == m_containers.end() ? std::nullopt : std::optional(found->second.second);
}

runner::Platform FakeRunner::platform(std::string const& node) const
{
    auto const found = m_containers.find(node);
    return found == m_containers.end() ? runner::Platform::host : found->second.first;
}

runner::Places FakeRunner::places(std::string const& node, base::TimePoint /*deadline*/, base::Stop const& /*stop*/)
{
    bool const contained = m_containers.contains(node);
    return {.log = "/var/log/rabbitmq/" + node + ".log",
            .data = "/var/lib/rabbitmq/mnesia/" + node,
            .cookie = cookie_file(node),
            .settings = "/etc/rabbitmq/conf.d/90-rmqha.conf",
            .platform = platform(node),
            .log_is_output = contained,
            .status_command = contained ? "inspect " + node : ""};
}

std::unique_ptr<runner::Stream> FakeRunner::read(std::string const& node, std::string const& path, std::uint64_t most)
{
    std::lock_guard const lock(m_mutex);
    require_reachable(node);
    if (m_denied.contains({node, path})) {
        throw Error(ExitCode::denied, fmt::format("{}: cannot read {}: Permission denied", node, path));
    }
    auto const found = m_files.find({node, path});
    if (found == m_files.end()) {
        throw Error(ExitCode::data, fmt::format("{}: {}: no such file", node, path));
    }
    auto const& text = found->second;
    return std::make_unique<Text>(text.substr(text.size() - std::min<std::uint64_t>(most, text.size())));
}

std::string FakeRunner::describe(std::string const& node, std::vector<std::string> const& argv) const
{
    return fmt::format("on {}: {}", node, fmt::join(argv, " "));
}

std::string FakeRunner::describe(std::string const& node, runner::Act act) const
{
    return fmt::format("on {}: {}", node, name_of(act));
}

} // namespace rmqha::test
