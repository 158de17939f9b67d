#include "drill/numbered.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace rmqha::drill {
namespace {

std::string body_of(Mark const& mark, std::size_t size)
{
    auto body = fmt::format("{} {} ", mark.publisher, mark.number);
    body.resize(std::max(body.size(), size), '.');
    return body;
}

} // namespace

std::optional<Mark> mark_in(std::string const& body)
{
    Mark mark;
    auto const* const end = body.data() + body.size();
    auto const first = std::from_chars(body.data(), end, mark.publisher);
    if (first.ec != std::errc() || first.ptr == end || *first.ptr != ' ') {
        return std::nullopt;
    }
    auto const second = std::from_chars(first.ptr + 1, end, mark.number);
    bool const whole = second.ec == std::errc() && second.ptr != end && *second.ptr == ' ';
    return whole ? std::optional(mark) : std::nullopt;
}

Numbered::Numbered(NumberedOptions options, std::atomic<bool> const& enough)
    : m_options(std::move(options)), m_enough(enough)
{
}

messaging::Next Numbered::next(messaging::Message& into)
{
    if (m_enough || m_given == k_most_numbers) {
        return messaging::Next::end;
    }
    into = {.exchange = "", .routing_key = m_options.queue, .properties = {}, .body = {}};
    into.properties.delivery_mode = static_cast<std::uint8_t>(m_options.persistent ? 2 : 1);
    into.body = body_of({m_options.publisher, ++m_given}, m_options.body_size);
    return messaging::Next::message;
}

} // namespace rmqha::drill
