#include "topology/stream_age.hpp"

#include "base/units.hpp"
#include "output/console.hpp"
#include "session/amqp.hpp"

#include <algorithm>
#include <array>

namespace rmqha::topology {
namespace {

struct OffsetListener final : amqp::Listener {
    std::optional<amqp::Value> offset;

    void on_delivery(amqp::Delivery&& delivery) override
    {
        auto const& headers = delivery.properties.headers;
        if (auto const found = std::ranges::find(headers, "x-stream-offset", &amqp::Field::name);
            found != headers.end() && !offset) {
            offset = found->value;
        }
    }
};

/// Nothing if no message comes.
std::optional<amqp::Value> first_offset(session::Session& session, session::Amqp& amqp, std::string const& stream,
                                        amqp::Value const& from)
{
    OffsetListener listener;
    amqp.call("", [&](amqp::Channel& channel, base::TimePoint deadline) {
        channel.listen(&listener);
        channel.set_prefetch(1, deadline);
        channel.consume(stream, {.arguments = {{"x-stream-offset", from}}}, deadline);
        auto const until = std::min(deadline, session.clock.now() + std::chrono::seconds(2));
        while (!listener.offset && session.clock.now() < until) {
            channel.pump({.deadline = until});
        }
    });
    amqp.disconnect();
    return listener.offset;
}

} // namespace

std::optional<std::int64_t> max_age_seconds(std::string_view age)
{
    constexpr std::string_view k_units = "smhDMY";
    constexpr std::array<std::int64_t, 6> k_seconds{1, 60, 3'600, 86'400, 2'592'000, 31'536'000};
    auto const unit = age.empty() ? std::string_view::npos : k_units.find(age.back());
    if (unit == std::string_view::npos) {
        return std::nullopt;
    }
    auto const number = base::parse_integer(age.substr(0, age.size() - 1), 0, INT32_MAX);
    return number ? std::optional(*number * k_seconds.at(unit)) : std::nullopt;
}

bool is_younger_than(session::Session& session, std::string const& vhost, std::string const& stream,
                     std::chrono::seconds age)
{
    constexpr std::chrono::minutes k_clock_difference{5};
    auto const since = std::chrono::floor<std::chrono::seconds>(session.clock.wall()) - age + k_clock_difference;
    try {
        session::Amqp amqp(session, {.command = "stream age", .attempts = 1, .quiet = true});
        amqp.use_vhost(vhost);
        auto const first = first_offset(session, amqp, stream, {std::string("first")});
        auto const seconds = static_cast<std::uint64_t>(std::max<std::int64_t>(since.time_since_epoch().count(), 0));
        return first && first == first_offset(session, amqp, stream, {amqp::Timestamp{seconds}});
    } catch (base::Error const& error) {
        session.console.detail(error.what());
        return false;
    }
}

} // namespace rmqha::topology
