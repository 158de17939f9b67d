#pragma once

#include "amqp/connection.hpp"
#include "health/answers.hpp"

#include <functional>

namespace rmqha::health {

/// Logs in to a node over AMQP and out again, until the deadline. Called from one thread per node at once.
using LogIn = std::function<Login(config::Node const&, base::TimePoint)>;

struct LogInOptions {
    amqp::OpenOptions open;
    base::TlsOptions tls;
    bool end_to_end = false; ///< send a message through the node too, see run_end_to_end
};
/// The real one. `stop` must outlive it.
LogIn amqp_login(LogInOptions const& options, base::Stop const& stop);

} // namespace rmqha::health
