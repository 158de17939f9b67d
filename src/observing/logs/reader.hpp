#pragma once

#include "logs/decoder.hpp"
#include "logs/streams.hpp"

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/fd.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::base {
class Stop;
}

namespace rmqha::logs {

/// The next bytes of a log that comes from elsewhere; empty at its end. Throws Error saying whose log it is, and
/// Interrupted.
using Fetch = std::function<std::string(base::TimePoint deadline, base::Stop const& stop)>;

/// The container or pod whose output a log is.
struct ContainerInfo {
    base::Advice status_command; ///< "kubectl describe pod mq-0"
    bool out_of_memory = false; ///< why it exited the last time, which no log shows
};

/// A log to read.
struct LogInput {
    std::string path;   ///< "-": standard input
    std::string node;   ///< whose it is; empty: its file's name or the log itself tells
    bool extra = false; ///< may be missing, empty or no log, which is no problem then
    Fetch fetch{};      ///< what is at `path`; null: it is a file here
    std::optional<ContainerInfo> container{};
    bool is_output = false;    ///< of the node's starts: beside its log, only their failures count
    bool reaches_back = false; ///< to the time that was asked for, wherever it begins; so it may be empty
};

/// Why a log told nothing, or not all.
struct LogProblem {
    base::ExitCode code = base::ExitCode::data;
    std::string reason; ///< "no such file", "not a log of RabbitMQ"
    base::Advice hint{}; ///< what to do; empty: nothing special
    bool whole = false; ///< the reason says which log it is about
};

/// What was read of a log, or of one node's lines in it.
struct LogReport {
    std::string path;
    std::string node;        ///< as well as it is known
    std::uint64_t bytes = 0; ///< of text, unpacked
    std::uint64_t lines = 0;
    std::optional<Time> first; ///< message in it
    std::optional<Time> last;
    std::optional<LogProblem> problem;
    bool from_start = false; ///< it begins with the start of its node: there was no message before
    std::optional<ContainerInfo> container{};
    bool reaches_back = false; ///< see LogInput
};

/// Reads a log from its beginning to its end, in blocks; it may be compressed, and have lines of several nodes, see
/// Decoder and Streams. A log without a single line as RabbitMQ writes them within its first MiB is none of RabbitMQ's.
/// Problems end it and are told by reports(); a log that is fetched and does not come in time is one, too. Not
/// thread-safe.
class LogReader {
public:
    /// What ends the waiting for a log that comes through a pipe. The stop must outlive the reader.
    struct Patience {
        base::TimePoint deadline = base::k_never;
        base::Stop const& stop;
    };

    /// `now` tells the year of times that have none.
    LogReader(LogInput const& input, Patience patience, Time now);

    /// The next event, with the number that its node has within this log; nothing at the end. Throws Interrupted on a
    /// stop and Error(timeout) at the deadline.
    std::optional<Event> next();
    /// The host, pod or service whose lines those of this number are; empty: the log does not tell.
    std::string name_of(std::size_t number) const;
    /// For each node in the log, by number; one when there is none.
    std::vector<LogReport> reports();

private:
    void open();
    void end();
    bool read_block();
    void read_bytes();
    void read_file();
    void fail(base::ExitCode code, std::string reason);
    bool has_messages() const;

    LogInput m_input;
    Patience m_patience;
    base::Fd m_file;
    int m_fd = -1;
    std::string m_block;
    std::uint64_t m_bytes = 0;
    std::deque<Event> m_events; ///< of the last text
    Decoder m_decoder;
    Streams m_streams;
    std::optional<LogProblem> m_problem;
    std::set<std::size_t> m_from_start; ///< nodes whose lines begin with their start
    bool m_ended = false;
};

/// The node's name that a log's file name tells, "rabbit@host.log", also of rotated ones; empty when it tells none.
std::string node_of_file(std::string const& path);

} // namespace rmqha::logs
