#include "policy/pattern.hpp"

#include "base/error.hpp"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <fmt/format.h>
#include <pcre2.h>

#include <array>

namespace rmqha::policy {
namespace {

/// Erlang's default (erts, PCRE's MATCH_LIMIT).
constexpr std::uint32_t k_match_limit = 10'000'000;

template <auto Free>
struct Freed {
    template <typename T>
    void operator()(T* pointer) const noexcept
    {
        Free(pointer);
    }
};
using CompileContext = std::unique_ptr<pcre2_compile_context, Freed<pcre2_compile_context_free>>;
using MatchContext = std::unique_ptr<pcre2_match_context, Freed<pcre2_match_context_free>>;
using MatchData = std::unique_ptr<pcre2_match_data, Freed<pcre2_match_data_free>>;

PCRE2_SPTR bytes(std::string_view text)
{
    return reinterpret_cast<PCRE2_SPTR>(text.data());
}

std::string message_of(int code)
{
    std::array<PCRE2_UCHAR, 256> text{};
    pcre2_get_error_message(code, text.data(), text.size());
    return reinterpret_cast<char const*>(text.data());
}

} // namespace

Pattern::Pattern(std::string const& text)
{
    CompileContext const context(pcre2_compile_context_create(nullptr));
    pcre2_set_newline(context.get(), PCRE2_NEWLINE_LF);
    pcre2_set_bsr(context.get(), PCRE2_BSR_UNICODE);
    int error = 0;
    PCRE2_SIZE place = 0;
    auto readable = text;
    auto const compile = [&] {
        return pcre2_compile(bytes(readable), readable.size(), 0, &error, &place, context.get());
    };
    auto* code = compile();
    while (code == nullptr && error == PCRE2_ERROR_CLASS_INVALID_RANGE) {
        // PCRE 8 takes the hyphen in [\w-.] for itself, PCRE2 only an escaped one. Debian 13's points behind it.
        auto const hyphen = readable.rfind('-', place);
        if (hyphen == std::string::npos || hyphen + 1 < place || readable[hyphen - 1] == '\\') {
            break;
        }
        readable.insert(hyphen, "\\");
        code = compile();
    }
    if (code == nullptr) {
        auto const added = readable.size() - text.size();
        base::fail(base::ExitCode::data, "pattern \"{}\": {} at character {}", text, message_of(error),
                   place - added + 1);
    }
    m_code = std::shared_ptr<pcre2_code>(code, Freed<pcre2_code_free>());
}

std::optional<bool> Pattern::search(std::string_view text) const
{
    auto const* const code = static_cast<pcre2_code const*>(m_code.get());
    thread_local MatchData const data(pcre2_match_data_create(1, nullptr));
    thread_local MatchContext const context = [] {
        MatchContext made(pcre2_match_context_create(nullptr));
        pcre2_set_match_limit(made.get(), k_match_limit);
        return made;
    }();
    auto const result = pcre2_match(code, bytes(text), text.size(), 0, 0, data.get(), context.get());
    return result >= 0 || result == PCRE2_ERROR_NOMATCH ? std::optional(result >= 0) : std::nullopt;
}

} // namespace rmqha::policy
