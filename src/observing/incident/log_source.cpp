#include "incident/log_source.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>

namespace rmqha::incident {
namespace {

using namespace std::chrono_literals;
using OpenStream = std::function<std::unique_ptr<runner::Stream>()>;

/// The text of several streams, each unpacked by itself. One that fails does not keep the others from being read.
class JoinedLog {
public:
    JoinedLog(std::string name, std::vector<OpenStream> parts) : m_name(std::move(name)), m_parts(std::move(parts)) {}

    std::optional<base::Error> problem;  ///< thrown at the end
    std::optional<base::Error> if_empty; ///< likewise, if there was no text

    std::string next(base::TimePoint deadline, base::Stop const& stop)
    {
        for (; m_next < m_parts.size(); ++m_next, m_stream.reset()) {
            try {
                if (auto text = next_of_part(deadline, stop); !text.empty()) {
                    if_empty.reset();
                    return text;
                }
            } catch (base::Error const& error) {
                problem = error;
            }
        }
        if (auto const& error = problem ? problem : if_empty) {
            throw base::Error(*error);
        }
        return {};
    }

private:
    std::string next_of_part(base::TimePoint deadline, base::Stop const& stop)
    {
        auto least = m_stream ? 1 : logs::Decoder::k_beginning;
        if (!m_stream) {
            m_stream = m_parts[m_next]();
            m_decoder = std::make_unique<logs::Decoder>();
        }
        for (;; least = 1) {
            if (auto const text = m_decoder->next(); !text.empty()) {
                return std::string(text);
            }
            m_block.clear();
            for (auto size = SIZE_MAX; m_block.size() < least && m_block.size() != size && !m_decoder->failed();) {
                size = m_block.size();
                m_block += m_stream->next(deadline, stop);
            }
            if (m_block.empty()) {
                if (auto const why = m_decoder->problem(); !why.empty()) {
                    base::fail(base::ExitCode::data, "{}, or a rotated file of it: {}", m_name, why);
                }
                return {};
            }
            m_decoder->give(m_block);
        }
    }

    std::string m_name;
    std::vector<OpenStream> m_parts;
    std::size_t m_next = 0;
    std::unique_ptr<runner::Stream> m_stream;
    std::unique_ptr<logs::Decoder> m_decoder;
    std::string m_block;
};

class NodeLogs {
public:
    NodeLogs(std::shared_ptr<runner::Runner> runner, std::string node, LogExtent const& extent,
             logs::LogReader::Patience patience)
        : m_runner(std::move(runner)), m_node(std::move(node)), m_extent(extent), m_patience(patience)
    {
    }

    std::vector<logs::LogInput> inputs()
    {
        try {
            m_places = m_runner->places(m_node, m_patience.deadline, m_patience.stop);
        } catch (base::Error const& error) {
            auto const log = joined({});
            log->problem = error;
            return {input_of(m_node + ".log", log)};
        }
        if (m_places.platform != runner::Platform::host) {
            m_files = m_places.log_is_output ? std::vector<LogFile>{} : files_in(output_of(listing_command(m_places)));
            auto input = m_places.log_is_output ? input_of(m_places.log, joined({file({m_places.log, m_extent.bytes})}))
                                                : from_files();
            input.container = {.status_command = base::shell_command(m_places.status_command)};
            return {input};
        }
        if (!m_places.log_is_journal || m_extent.with_output) {
            m_files = files_in(output_of(listing_command(m_places)));
        }
        std::vector inputs{m_places.log_is_journal ? from_journal() : from_files()};
        if (m_extent.with_output) {
            add_outputs(inputs);
        }
        return inputs;
    }

private:
    logs::LogInput from_files() const
    {
        auto const now = std::chrono::floor<logs::Time::duration>(std::chrono::system_clock::now());
        auto choice = choice_of(m_files, m_places.log, m_extent, now);
        if (!choice.written) { // reading it will say why
            choice.files = {{m_places.log, m_extent.bytes}};
        }
        std::vector<OpenStream> parts;
        std::ranges::transform(choice.files, std::back_inserter(parts), [this](auto const& end) { return file(end); });
        auto const log = joined(std::move(parts));
        if (auto const age = uptime_if_not_confirmed(); age && choice.written && *choice.written + 1min < now - *age) {
            log->problem =
                base::Error(base::ExitCode::data,
                            fmt::format("{}: {} ends before the node was started, at {}", m_node, m_places.log,
                                        base::format_time(*choice.written)),
                            "Name the directory of its log with --runner-log-folder, or give the log as a file.");
        }
        auto input = input_of(m_places.log, log);
        input.reaches_back = choice.reaches_back;
        return input;
    }

    logs::LogInput from_journal() const
    {
        constexpr std::uint64_t k_default_bytes = 20'000'000; // a journal may go back for months
        auto const stamp = [](logs::Time time) {
            return "@" + std::to_string(std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count());
        };
        auto part = file({m_places.log, m_extent.bytes == UINT64_MAX ? k_default_bytes : m_extent.bytes});
        bool reaches_back = false;
        if (m_extent.since && m_extent.bytes == UINT64_MAX) { // what came just before tells a death from a restart
            part = journal({"--since", stamp(std::max(*m_extent.since - 1h, logs::Time()))});
            reaches_back =
                !output_of({"journalctl", "-qr", "-n", "1", "-u", m_places.unit, "--until", stamp(*m_extent.since)})
                     .empty();
        }
        auto const log = joined({part});
        if (m_places.log_is_lost) {
            log->problem = base::Error(base::ExitCode::data,
                                       m_node + ": logs to its standard output, and its unit has not started it",
                                       "Give that output as a file.");
        } else if (!reaches_back) {
            log->if_empty =
                base::Error(base::ExitCode::denied, m_node + ": logs to the journal, which is empty or may not be read",
                            "Log in as a user who may read it, or use sudo: --runner-sudo.");
        }
        auto input = input_of(m_places.log, log);
        input.reaches_back = reaches_back;
        return input;
    }

    void add_outputs(std::vector<logs::LogInput>& inputs) const
    {
        constexpr std::uint64_t k_output_bytes = 1U << 18U;
        auto const add = [&](std::string const& name, OpenStream const& part) {
            auto& input = inputs.emplace_back(input_of(name, joined({part})));
            input.extra = input.is_output = true;
        };
        for (auto const& path : m_places.outputs) {
            auto const listed = std::ranges::find(m_files, path, &LogFile::path);
            if (path != m_places.log && listed != m_files.end() && listed->size > 0) {
                add(path, file({path, k_output_bytes}));
            }
        }
        if (!m_places.unit.empty() && !m_places.log_is_journal) {
            add("the journal", journal({"-n", "1000"}));
        }
    }

    /// Of a running node that has not said where it logs.
    std::optional<std::chrono::seconds> uptime_if_not_confirmed() const
    {
        try {
            return m_places.is_confirmed ? std::nullopt
                                         : m_runner->status(m_node, m_patience.deadline, m_patience.stop).uptime;
        } catch (base::Error const&) {
            return std::nullopt;
        }
    }

    /// Empty if it cannot be run: then there is only the current log.
    std::string output_of(std::vector<std::string> argv) const
    {
        try {
            return m_runner
                ->run(m_node, {.argv = std::move(argv), .input = {}, .deadline = m_patience.deadline}, m_patience.stop)
                .output;
        } catch (base::Error const&) {
            return {};
        }
    }

    OpenStream file(runner::FileEnd const& end) const
    {
        return [runner = m_runner, node = m_node, end] { return runner->read(node, end.path, end.most); };
    }

    OpenStream journal(std::vector<std::string> const& options) const
    {
        return [runner = m_runner, node = m_node, options] { return runner->read_journal(node, options); };
    }

    std::shared_ptr<JoinedLog> joined(std::vector<OpenStream> parts) const
    {
        return std::make_shared<JoinedLog>(m_node + ": " + m_places.log, std::move(parts));
    }

    logs::LogInput input_of(std::string const& path, std::shared_ptr<JoinedLog> const& log) const
    {
        return {.path = path, .node = m_node, .fetch = [log](auto deadline, auto const& stop) {
                    return log->next(deadline, stop);
                }};
    }

    std::shared_ptr<runner::Runner> m_runner;
    std::string m_node;
    LogExtent m_extent;
    logs::LogReader::Patience m_patience;
    runner::Places m_places;
    std::vector<LogFile> m_files;
};

} // namespace

std::vector<logs::LogInput> logs_of(std::shared_ptr<runner::Runner> const& runner,
                                    std::vector<std::string> const& nodes, LogExtent const& extent,
                                    logs::LogReader::Patience patience)
{
    std::vector<std::future<std::vector<logs::LogInput>>> hosts;
    hosts.reserve(nodes.size());
    for (auto const& node : nodes) {
        hosts.push_back(
            std::async(std::launch::async, [&] { return NodeLogs(runner, node, extent, patience).inputs(); }));
    }
    std::vector<logs::LogInput> inputs;
    for (auto& host : hosts) {
        std::ranges::move(host.get(), std::back_inserter(inputs));
    }
    return inputs;
}

} // namespace rmqha::incident
