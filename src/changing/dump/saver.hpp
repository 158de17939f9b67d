#pragma once

#include "dumpfile/writer.hpp"
#include "transfer/scan.hpp"

#include <filesystem>
#include <string>
#include <vector>

namespace rmqha::dump {

struct SaveOptions {
    std::filesystem::path file;
    std::string command; ///< see FileHeader
    std::vector<std::string> queues;
    std::vector<std::string> where{};
    bool verify = false; ///< read the file back before it gets its name
};

/// Whether an interrupted run has left the part of this file.
bool is_unfinished(std::filesystem::path const& file);
/// Throws Error(usage) when the file exists or is no place for a dump, and Error(unavailable) when it could not be
/// written. Changes nothing.
void check_destination(std::filesystem::path const& file);
/// Throws as check_destination() does, and Error(data) when the part was left by a run with another command, cluster,
/// vhost, conditions or queues. Changes nothing.
void check_saving(session::Session& session, SaveOptions const& options);

/// A message that was to be removed has more than a file can keep.
class IncompleteMessage : public base::Error {
public:
    using Error::Error;
};

struct Saved {
    dumpfile::Totals totals{};
    std::uint64_t earlier = 0; ///< of the messages, saved by an interrupted run
};

/// Saves queues of one vhost in a dump file, and continues the part that an interrupted run of the same command has
/// left. Not thread-safe.
class Saver {
public:
    /// Throws as check_destination() and Writer do, and Error(data) for the part of another command.
    Saver(session::Session& session, SaveOptions options);
    Saver(Saver const&) = delete;
    Saver& operator=(Saver const&) = delete;
    /// Without finish(), it keeps the part and says so; one without messages is removed.
    ~Saver();

    /// Runs the scan into the file. Of a queue that is only read, what the file already has is not added again.
    /// Throws as Scan::run() does, and IncompleteMessage.
    Saved save(transfer::Scan& scan);
    void finish();
    dumpfile::Contents const& contents() const noexcept { return m_writer.contents(); }

private:
    void open_section(transfer::QueueFacts const& facts);
    void add(transfer::Scan const& scan, amqp::Delivery const& message);
    /// Calls `visit` with each message of the open section.
    void reread(std::function<void(amqp::Delivery const&)> const& visit);
    void copy_queue(transfer::Scan& scan);
    void copy_stream(transfer::Scan& scan);

    session::Session& m_session;
    SaveOptions const m_options;
    dumpfile::Writer m_writer;
    bool m_finished = false;
};

} // namespace rmqha::dump
