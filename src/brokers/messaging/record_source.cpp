#include "base/digest.hpp"
#include "base/error.hpp"
#include "base/growth.hpp"
#include "base/units.hpp"
#include "messaging/line_form.hpp"
#include "messaging/line_source.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <string_view>
#include <system_error>
#include <utility>

namespace rmqha::messaging {

namespace {

constexpr std::size_t k_most_ready = 1U << 20U; ///< what a pipe holds at most, unless root has allowed more (pipe(7))
constexpr std::uint64_t k_stretch = 1024;       ///< at most so many records are read again to know a place by them

/// Where the file stands that `fd` reads; nothing when it cannot be gone about in.
std::optional<off_t> start_of(int fd)
{
    struct stat info {};
    if (::fstat(fd, &info) != 0 || !S_ISREG(info.st_mode)) {
        return std::nullopt;
    }
    auto const at = ::lseek(fd, 0, SEEK_CUR);
    return at < 0 ? std::nullopt : std::optional(at);
}

class RecordSource final : public Source {
public:
    RecordSource(base::Fd fd, Message prototype, RecordSourceOptions const& options)
        : m_fd(std::move(fd)), m_prototype(std::move(prototype)), m_options(options), m_start(start_of(m_fd.get()))
    {
    }

    /// Records are lines of text.
    RecordSource(base::Fd fd, Message prototype, LineSourceOptions options)
        : RecordSource(std::move(fd), std::move(prototype),
                       RecordSourceOptions{.limit = options.limit, .on_unfinished = options.on_unfinished})
    {
        m_text = true;
        m_tell_form = std::move(options.tell_form);
    }

    int fd() const noexcept override { return m_fd.get(); }
    bool at_end() const override
    {
        auto const now = extent();
        return now && now->read >= now->size;
    }

    Next next(Message& into) override
    {
        m_given_at = std::string::npos;
        auto const result = find();
        if (result == Next::message && is_unfinished()) {
            m_options.on_unfinished();
            return Next::end;
        }
        if (result == Next::message) {
            m_given_at = m_begin;
            take(into);
        }
        return result;
    }

    std::string_view rejected_input() const override
    {
        return std::string_view(m_buffer).substr(std::min(m_given_at, m_buffer.size()));
    }

    bool left_over(Message& into) override
    {
        bool const can_be_read_again = ::lseek(m_fd.get(), 0, SEEK_CUR) >= 0;
        if (can_be_read_again) {
            return false;
        }
        while (!find_held()) {
            if (!read_ready()) {
                return false;
            }
        }
        take(into);
        return true;
    }

    void include_ready() override { m_ready_limit = k_most_ready; }

    std::optional<Extent> extent() const override
    {
        struct stat info {};
        if (!m_start || ::fstat(m_fd.get(), &info) != 0) {
            return std::nullopt;
        }
        return Extent{.read = m_here.bytes,
                      .size = static_cast<std::uint64_t>(std::max<off_t>(info.st_size - *m_start, 0))};
    }

    Position position() const override { return m_here; }

    bool skip_to(Position const& there) override
    {
        if (!std::exchange(m_digesting, true) && m_start && there.anchor_bytes > 0) {
            learn_form();
            ::lseek(m_fd.get(), *m_start + static_cast<off_t>(there.anchor_bytes), SEEK_SET);
            m_here.messages = m_here.records = there.anchor_records;
            m_here.bytes = there.anchor_bytes;
        }
        while (m_here.records < there.records) {
            auto const result = find();
            if (result == Next::later) {
                return false;
            }
            if (result == Next::end) {
                base::fail(base::ExitCode::data, "the input is different or shorter: it ends before record {}",
                           there.records);
            }
            if (has_grown_since(there)) {
                m_here.messages = there.messages; // and one more than records from then on
                return true;
            }
            pass();
        }
        // What was the input's end may have got its delimiter since.
        bool const ended_since = m_here.bytes == there.bytes + m_delimiter_size;
        auto const end = there.bytes + (ended_since ? m_delimiter_size : 0);
        if (m_here.bytes != end || m_here.digest != there.digest) {
            base::fail(base::ExitCode::data, "the input is different: it differs at or before record {}",
                       there.records);
        }
        m_here.messages = there.messages;
        return true;
    }

private:
    /// Whether what find() found lacks its delimiter, and may still be being written.
    bool is_unfinished() const
    {
        struct stat info {};
        return m_delimiter_size == 0 && m_options.on_unfinished && m_start && ::fstat(m_fd.get(), &info) == 0 &&
               std::chrono::system_clock::now() - std::chrono::system_clock::from_time_t(info.st_mtime) <
                   k_unfinished_time;
    }

    /// Whether what find() found is the last record before that place, which was only half written then: it is to be
    /// given again, whole.
    bool has_grown_since(Position const& there) const
    {
        auto const before = there.bytes - std::min(there.bytes, m_here.bytes);
        return m_here.records + 1 == there.records && before < m_searched &&
               digest_with(std::string_view(m_buffer).substr(m_begin, before)) == there.digest;
    }

    /// Of the stretch of records up to this one.
    std::uint64_t digest_with(std::string_view record) const
    {
        return base::digest(record, m_here.records % k_stretch == 0 ? 0 : m_here.digest);
    }

    /// Looks for the next record: m_searched bytes at m_begin, and m_delimiter_size behind them.
    Next find()
    {
        for (;;) {
            bool const found = find_held();
            if (m_searched > m_options.limit) {
                throw base::Error(base::ExitCode::data,
                                  fmt::format("record {} of the input is longer than {}", m_here.records + 1,
                                              base::format_size(m_options.limit)),
                                  "Check the record separator (--lines, -0).");
            }
            if (found) {
                return Next::message;
            }
            if (m_ended) {
                return Next::end;
            }
            if (!fill()) {
                return Next::later;
            }
        }
    }

    /// The same in what has been read; false when it does not end there, or is too long.
    bool find_held()
    {
        auto const held = std::string_view(m_buffer).substr(m_begin);
        bool const first = m_text && at_start();
        if (first) {
            m_form.begins_with(held);
        }
        auto const end =
            m_text ? m_form.end_of(held, m_searched) : LineForm::End{held.find(m_options.delimiter, m_searched), 1};
        bool const ends = end.at != std::string_view::npos;
        m_searched = ends ? end.at : held.size();
        m_delimiter_size = ends ? end.size : 0;
        if (first && ends) {
            m_form.first_line(held.substr(0, m_searched));
        }
        auto const mark = first ? m_form.mark_size() : 0; // alone it is no line
        return m_searched <= m_options.limit && (ends || (m_ended && m_searched > mark));
    }

    bool at_start() const { return m_here.bytes == 0; }

    /// From the first line, before going to a place behind it.
    void learn_form()
    {
        if (m_text) {
            find();
            m_buffer.clear();
            m_searched = 0;
            m_ended = false;
        }
    }

    void read_line(std::string_view line, std::string& body)
    {
        m_form.read(line, at_start(), body);
        if (auto const tell = std::exchange(m_tell_form, nullptr); tell && !m_form.left_out().empty()) {
            tell(m_form.left_out());
        }
    }

    void take(Message& into)
    {
        into.exchange = m_prototype.exchange;
        into.routing_key = m_prototype.routing_key;
        into.properties = m_prototype.properties;
        auto const record = std::string_view(m_buffer).substr(m_begin, m_searched);
        if (m_text) {
            read_line(record, into.body);
        } else {
            into.body.assign(record);
        }
        pass();
    }

    /// Leaves behind what find() found.
    void pass()
    {
        if (m_digesting) {
            m_here.digest = digest_with(std::string_view(m_buffer).substr(m_begin, m_searched));
            if (m_here.records % k_stretch == 0) {
                m_here.anchor_records = m_here.records;
                m_here.anchor_bytes = m_here.bytes;
            }
        }
        m_begin += m_searched + m_delimiter_size;
        m_here.bytes += m_searched + m_delimiter_size;
        ++m_here.records;
        ++m_here.messages;
        m_searched = 0;
    }

    /// Reads more for left_over(), as far as that may. False when there is no more, or no record could come of it.
    bool read_ready()
    {
        if (m_ended || m_ready_limit == 0 || m_searched > m_options.limit) {
            return false;
        }
        auto const held = m_buffer.size() - m_begin;
        try {
            if (!fill()) {
                return false;
            }
        } catch (base::Error const&) { // things have ended anyway
            return false;
        }
        m_ready_limit -= std::min(m_ready_limit, m_buffer.size() - m_begin - held);
        return true;
    }

    /// Reads more, if it can be had without waiting.
    bool fill()
    {
        constexpr std::size_t k_chunk = 256U << 10U;
        pollfd ready{.fd = m_fd.get(), .events = POLLIN, .revents = 0};
        if (::poll(&ready, 1, 0) == 0) {
            return false;
        }
        m_buffer.erase(0, m_begin);
        m_begin = 0;
        auto const held = m_buffer.size();
        base::resize_within(m_buffer, held + k_chunk, m_options.limit + 2 * k_chunk);
        auto const got = ::read(m_fd.get(), m_buffer.data() + held, k_chunk);
        auto const error = errno;
        m_buffer.resize(held + (got > 0 ? static_cast<std::size_t>(got) : 0));
        if (got < 0 && error != EINTR && error != EAGAIN) {
            base::fail(base::ExitCode::unavailable, "cannot read the input: {}",
                       std::generic_category().message(error));
        }
        m_ended = got == 0;
        return got >= 0;
    }

    base::Fd m_fd;
    Message m_prototype;
    RecordSourceOptions m_options;
    std::optional<off_t> m_start; ///< of a regular file
    std::string m_buffer;
    std::size_t m_begin = 0;    ///< of the current record
    std::size_t m_searched = 0; ///< bytes of it known to hold no delimiter
    std::size_t m_given_at = std::string::npos; ///< the record of the last call of next(), if that had one
    std::size_t m_delimiter_size = 0;
    std::size_t m_ready_limit = 0; ///< bytes that left_over() may still read
    bool m_text = false;
    LineForm m_form; ///< of a text
    std::function<void(std::string const&)> m_tell_form;
    Position m_here;
    bool m_digesting = false;
    bool m_ended = false;
};

} // namespace

std::unique_ptr<Source> make_record_source(base::Fd fd, Message prototype, RecordSourceOptions const& options)
{
    return std::make_unique<RecordSource>(std::move(fd), std::move(prototype), options);
}

std::unique_ptr<Source> make_line_source(base::Fd fd, Message prototype, LineSourceOptions options)
{
    return std::make_unique<RecordSource>(std::move(fd), std::move(prototype), std::move(options));
}

} // namespace rmqha::messaging
