#include "dumpfile/reader.hpp"

#include "base/advice.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <utility>

namespace rmqha::dumpfile {

namespace {

constexpr std::size_t k_largest_block = 520U << 20U; ///< RabbitMQ takes no message above 512 MiB

[[noreturn]] void fail_to_read(std::filesystem::path const& path)
{
    base::fail(base::ExitCode::data, "cannot read {}: {}", path.string(), std::generic_category().message(errno));
}

[[noreturn]] void fail_as_foreign(std::filesystem::path const& path)
{
    throw base::Error(base::ExitCode::data, fmt::format("{}: not a dump file", path.string()),
                      base::advice("Name a file that `{}` or --save has written, and do not unpack it.",
                                   base::command("rmqha queue dump")));
}

} // namespace

std::uint64_t Contents::messages() const
{
    std::uint64_t sum = 0;
    for (auto const& section : sections) {
        sum += section.totals.messages;
    }
    return sum;
}

Reader::Reader(std::filesystem::path path, base::Stop const& stop)
    : m_path(std::move(path)),
      m_stop(stop),
      m_fd(::open(m_path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY)),
      m_members([this](char* buffer, std::size_t size) { return read_some(buffer, size); }, k_largest_block)
{
    struct stat status {};
    if (!m_fd || ::fstat(m_fd.get(), &status) != 0) {
        fail_to_read(m_path);
    }
    if (!S_ISREG(status.st_mode)) {
        throw base::Error(base::ExitCode::data, fmt::format("{}: not a regular file", m_path.string()),
                          "A dump is read twice, first to check it, so it cannot come from a pipe.");
    }
}

std::size_t Reader::read_some(char* buffer, std::size_t size)
{
    for (;;) {
        m_stop.throw_if_requested();
        if (auto const got = ::read(m_fd.get(), buffer, size); got >= 0) {
            return static_cast<std::size_t>(got);
        }
        if (errno != EINTR) {
            fail_to_read(m_path);
        }
    }
}

void Reader::fail(Damage::Kind kind, std::string_view reason) const
{
    auto const& sections = m_contents.sections;
    auto const place = sections.empty() ? "before the first message"
                                        : fmt::format("after {} of queue \"{}\"",
                                                      base::counted(sections.back().totals.messages, "message"),
                                                      sections.back().header.queue.name);
    throw Damage(kind, fmt::format("{}: {} at byte {}, {}{}{}", m_path.string(),
                                   kind == Damage::Kind::cut ? "cut short in the block" : "damaged in the block",
                                   m_offset, place, reason.empty() ? "" : ": ", reason));
}

/// False at the end of the file.
bool Reader::next_block()
{
    using Result = MemberReader::Result;
    m_offset = m_members.offset();
    auto const result = m_members.next(m_block);
    if (m_contents.ended) {
        if (result != Result::end) {
            fail(Damage::Kind::corrupt, "more follows the end of the dump");
        }
        return false;
    }
    if (result == Result::damaged) {
        if (m_offset == 0 && m_members.reason() == "incorrect header check") {
            fail_as_foreign(m_path);
        }
        fail(Damage::Kind::corrupt, m_members.reason());
    }
    if (result != Result::member) {
        fail(Damage::Kind::cut, "");
    }
    m_unread = m_block;
    m_contents.size = m_members.offset();
    if (m_offset == 0) {
        take_first_line();
    }
    return true;
}

void Reader::take_first_line()
{
    if (!m_unread.starts_with(k_magic)) {
        fail_as_foreign(m_path);
    }
    if (!m_unread.starts_with(k_first_line)) {
        throw base::Error(base::ExitCode::data,
                          fmt::format("{}: written in a newer format than this rmqha reads", m_path.string()),
                          "Upgrade rmqha.");
    }
    m_unread.remove_prefix(k_first_line.size());
    auto const record = take_record(m_unread);
    auto header = record && record->kind == Kind::file ? file_header_in(record->content) : std::nullopt;
    if (!header) {
        fail(Damage::Kind::corrupt, "the header is malformed");
    }
    m_contents.header = std::move(*header);
}

/// Any record but a message. Returns whether it is well-formed and in its place.
bool Reader::apply(Record const& record)
{
    bool const open = m_contents.has_open_section();
    if (auto header = record.kind == Kind::queue && !open ? queue_header_in(record.content) : std::nullopt) {
        m_contents.sections.push_back({.header = std::move(*header)});
        return true;
    }
    if (auto const end = record.kind == Kind::queue_end && open ? queue_end_in(record.content) : std::nullopt) {
        auto& section = m_contents.sections.back();
        if (end->totals != section.totals) {
            fail(Damage::Kind::corrupt,
                 end->totals.messages == section.totals.messages
                     ? "the checksum of its messages is wrong"
                     : fmt::format("the queue should have {}", base::counted(end->totals.messages, "message")));
        }
        section.end = end;
        return true;
    }
    if (auto const end = record.kind == Kind::file_end && !open ? file_end_in(record.content) : std::nullopt) {
        if (*end != FileEnd{m_contents.sections.size(), m_contents.messages()}) {
            fail(Damage::Kind::corrupt,
                 fmt::format("the file should have {} in {}", base::counted(end->messages, "message"),
                             base::counted(end->queues, "queue")));
        }
        m_contents.ended = true;
        return m_unread.empty();
    }
    return false;
}

bool Reader::next(amqp::Delivery& into)
{
    for (;;) {
        while (m_unread.empty()) {
            if (!next_block()) {
                return false;
            }
        }
        auto const record = take_record(m_unread);
        if (record && record->kind == Kind::message && m_contents.has_open_section() &&
            read_message(record->content, into)) {
            m_contents.sections.back().totals.add(record->bytes, into.body.size());
            return true;
        }
        if (!record || !apply(*record)) {
            fail(Damage::Kind::corrupt, "a record is malformed or out of place");
        }
    }
}

CheckedFile check_file(std::filesystem::path const& path, base::Stop const& stop)
{
    Reader reader(path, stop);
    try {
        for (amqp::Delivery message; reader.next(message);) {
        }
    } catch (Damage const& damage) {
        return {reader.contents(), damage};
    }
    return {reader.contents(), std::nullopt};
}

} // namespace rmqha::dumpfile
