#pragma once

#include <memory>
#include <string>
#include <string_view>

struct z_stream_s;

namespace rmqha::logs {

/// Makes text of a log's bytes: unpacks what is compressed with gzip and converts UTF-16, as Windows writes it, to
/// UTF-8; the first bytes show which. Anything else is text already and is not copied. Memory depends neither on the
/// log's length nor on how well it is compressed. Not thread-safe.
class Decoder {
public:
    /// Bytes that show what a log is written in.
    static constexpr std::size_t k_beginning = 6;

    Decoder();
    ~Decoder();
    Decoder(Decoder const&) = delete;
    Decoder& operator=(Decoder const&) = delete;

    /// The next bytes, k_beginning of them or more the first time, unless there are no more. They stay the caller's
    /// until next() gives nothing.
    void give(std::string_view bytes);
    /// The next text of these, valid until the next call; empty when all is told, or what comes cannot be read.
    std::string_view next();
    /// What comes cannot be read.
    bool failed() const noexcept { return !m_problem.empty(); }
    /// After the last bytes: why the log could not be read, or not to its end; empty: it could.
    std::string problem() const;
    /// The command that unpacks it, "xz -dc"; empty: none is needed, or known.
    std::string_view tool() const noexcept { return m_tool; }

private:
    enum class Form { unknown, text, gzip, utf16_little, utf16_big, foreign };

    std::string_view unpacked();
    std::string_view converted();

    Form m_form = Form::unknown;
    std::string_view m_bytes;
    std::string m_text;
    std::string m_problem;
    std::string_view m_tool;
    std::unique_ptr<z_stream_s> m_unpacker; ///< of gzip
    bool m_complete = true;                 ///< no compressed data have begun that have not ended
    std::string m_half;                     ///< of a UTF-16 letter, the bytes that came
};

} // namespace rmqha::logs
