#pragma once

// Internal to migration: how its steps ask the broker.

#include "session/amqp.hpp"
#include "session/management.hpp"
#include "topology/model.hpp"

#include <string>

namespace rmqha::migration {

/// For messages that were routed just before a binding was removed, and have not reached the queue yet.
inline constexpr base::milliseconds k_in_flight_time{250};
inline constexpr base::milliseconds k_request_time{60'000};

inline std::string queue_title(std::string const& queue)
{
    return title_of(topology::Object{topology::Kind::queue, queue});
}

/// The workers keep the connections behind these two.
inline session::Amqp amqp_of(session::Session& session)
{
    return {session, {.command = "queue migrate", .timeout = k_request_time}};
}

inline session::Management api_of(session::Session& session)
{
    return {session, base::milliseconds::max()};
}

} // namespace rmqha::migration
