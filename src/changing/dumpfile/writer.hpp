#pragma once

#include "dumpfile/reader.hpp"

#include <filesystem>
#include <optional>
#include <string>

namespace rmqha::dumpfile {

/// Where a dump is written until it is complete: FILE.part.
std::filesystem::path part_of(std::filesystem::path const& file);

/// Writes a dump file. All methods throw Error(unavailable) when it cannot be written, and after that always. Not
/// thread-safe.
class Writer {
public:
    /// Creates the part (0600) with this header, or continues behind the intact blocks of one that is there; that keeps
    /// its own header. Throws Error(unavailable) when another process writes it, and Error(data) when it is damaged.
    Writer(std::filesystem::path file, FileHeader const& header, base::Stop const& stop);

    /// Includes what is not written out yet, but for its size.
    Contents const& contents() const noexcept { return m_contents; }

    /// Throws unless so many more bytes fit, and keeps other files from taking them where the file system allows that.
    void reserve(std::uint64_t bytes);
    void begin_queue(QueueHeader const& header);
    void add(amqp::Delivery const& message);
    /// Its totals are filled in.
    void end_queue(QueueEnd end);
    /// Puts all that was added on disk.
    void sync();
    /// Writes the last record, and syncs. No queue may be open.
    void end_file();
    /// Gives the part its final name. Never replaces a file.
    void publish();
    /// Removes the part.
    void discard() noexcept;

private:
    void take_over(base::Stop const& stop);
    void write_block();
    void require(bool succeeded);

    std::filesystem::path m_file;
    std::filesystem::path m_part;
    base::Fd m_fd;
    std::string m_block;
    Contents m_contents;
    int m_error = 0; ///< errno of the first failure
};

} // namespace rmqha::dumpfile
