#include "health/login.hpp"

#include "amqp/failure.hpp"
#include "amqp/transport.hpp"
#include "health/end_to_end.hpp"

namespace rmqha::health {
namespace {

Asked asked_of_failure(amqp::Failure const& failure, amqp::Timings const& timings)
{
    Asked asked;
    asked.reason = failure.what();
    asked.code = failure.code();
    switch (failure.kind()) {
    case amqp::FailureKind::timed_out:
        asked.outcome = timings.tcp ? Asked::Outcome::silent : Asked::Outcome::timed_out;
        break;
    case amqp::FailureKind::denied:
        asked.outcome = Asked::Outcome::denied;
        asked.hint = failure.hint() == base::k_token_hint ? failure.hint() : "";
        break;
    case amqp::FailureKind::refused:
    case amqp::FailureKind::lost:
        asked.outcome = Asked::Outcome::refused;
        break;
    default:
        asked.outcome = Asked::Outcome::failed;
        asked.hint = failure.hint();
        asked.by_tls_server = failure.cause() == amqp::Cause::tls_server || failure.cause() == amqp::Cause::expired;
    }
    return asked;
}

} // namespace

LogIn amqp_login(LogInOptions const& options, base::Stop const& stop)
{
    return [options, &stop](config::Node const& node, base::TimePoint deadline) {
        auto const start = std::chrono::steady_clock::now();
        Login login;
        amqp::Timings timings;
        try {
            auto const connection = amqp::Connection::open({node.host, node.port, options.tls, node.tunnel},
                                                           options.open, deadline, stop, &timings);
            login.asked.outcome = Asked::Outcome::answered;
            login.version = connection->server().version;
            login.cluster_name = connection->server().cluster_name;
            login.certificate_days_left = connection->server().certificate_days_left;
            login.asked.took = std::chrono::steady_clock::now() - start;
            if (options.end_to_end) {
                login.end_to_end = run_end_to_end(*connection, deadline);
            }
            connection->close(deadline);
        } catch (amqp::Failure const& failure) {
            login.asked = asked_of_failure(failure, timings);
            login.no_tunnel = failure.kind() == amqp::FailureKind::tunnel;
            login.asked.took = std::chrono::steady_clock::now() - start;
            if (failure.cause() == amqp::Cause::expired) {
                login.certificate_days_left = -1; // how long ago a failed handshake does not tell
            }
            if (options.end_to_end) {
                login.end_to_end = EndToEnd{login.asked};
            }
        }
        return login;
    };
}

} // namespace rmqha::health
