#pragma once

#include "base/error.hpp"
#include "base/fd.hpp"
#include "dumpfile/format.hpp"
#include "dumpfile/gzip.hpp"

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::base {
class Stop;
}

namespace rmqha::dumpfile {

/// The messages of one queue in a file.
struct Section {
    QueueHeader header;
    Totals totals{};
    std::optional<QueueEnd> end{}; ///< nothing: it is not closed
};

/// What a file holds, as far as it was read or written.
struct Contents {
    FileHeader header{};
    std::vector<Section> sections{};
    bool ended = false;     ///< it has its last record
    std::uint64_t size = 0; ///< bytes of the intact blocks

    std::uint64_t messages() const;
    bool has_open_section() const { return !sections.empty() && !sections.back().end; }
};

/// A file that is cut short or damaged. The message names the place.
class Damage : public base::Error {
public:
    enum class Kind { cut, corrupt };

    Damage(Kind kind, std::string const& message) : Error(base::ExitCode::data, message), m_kind(kind) {}
    bool is_cut() const noexcept { return m_kind == Kind::cut; }

private:
    Kind m_kind;
};

/// Reads a dump file one block at a time, and checks each block before it hands out a message. Not thread-safe.
class Reader {
public:
    /// Throws Error(data) when the file cannot be opened.
    Reader(std::filesystem::path path, base::Stop const& stop);
    Reader(Reader const&) = delete;
    Reader& operator=(Reader const&) = delete;
    ~Reader() = default;

    /// The next message, which belongs to the last of contents().sections; false at the end of the file. Throws Damage,
    /// Error(data) when it is no dump file or cannot be read, and Interrupted.
    bool next(amqp::Delivery& into);
    Contents const& contents() const noexcept { return m_contents; }

private:
    std::size_t read_some(char* buffer, std::size_t size);
    bool next_block();
    void take_first_line();
    bool apply(Record const& record);
    [[noreturn]] void fail(Damage::Kind kind, std::string_view reason) const;

    std::filesystem::path m_path;
    base::Stop const& m_stop;
    base::Fd m_fd;
    MemberReader m_members;
    std::string m_block;
    std::string_view m_unread;  ///< of m_block
    std::uint64_t m_offset = 0; ///< of m_block in the file
    Contents m_contents;
};

struct CheckedFile {
    Contents contents; ///< up to the damage
    std::optional<Damage> damage;
};
/// Reads a whole file. Throws as Reader does, Damage aside.
CheckedFile check_file(std::filesystem::path const& path, base::Stop const& stop);

} // namespace rmqha::dumpfile
