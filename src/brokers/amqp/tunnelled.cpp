#include "amqp/tunnelled.hpp"

namespace rmqha::amqp {

namespace {

Failure failure_of_tunnel(base::TunnelError const& error)
{
    using Cause = base::TunnelError::Cause;
    auto const kind = error.cause() == Cause::tunnel         ? FailureKind::tunnel
                      : error.cause() == Cause::node_refused ? FailureKind::refused
                                                             : FailureKind::timed_out;
    return {kind, error.what(), 0, error.hint()};
}

} // namespace

Failure diagnosed(base::Tunnel& tunnel, base::Tunnel::Target const& target, Failure const& failure,
                  base::TimePoint began, base::Stop const& stop)
{
    auto const kind = failure.kind();
    bool const timed_out = kind == FailureKind::timed_out || kind == FailureKind::heartbeat;
    if (!timed_out && kind != FailureKind::lost && kind != FailureKind::tls) { // the broker has spoken
        return failure;
    }
    auto const found = tunnel.diagnose({target, began, std::chrono::steady_clock::now(), timed_out}, stop);
    return found ? failure_of_tunnel(*found) : failure;
}

void speak_through(base::Tunnel& tunnel, base::Tunnel::Target const& target, std::function<void(base::Fd)> const& speak,
                   base::TimePoint deadline, base::Stop const& stop)
{
    auto began = std::chrono::steady_clock::now();
    try {
        // The rest of the time is the node's, or it would look silent because the tunnel was slow to open.
        tunnel.entry(target, began + (deadline - began) / 6 * 5, stop);
        began = std::chrono::steady_clock::now();
        speak(tunnel.connect(target, deadline, stop));
    } catch (base::TunnelError const& error) {
        throw diagnosed(tunnel, target, failure_of_tunnel(error), began, stop);
    } catch (Failure const& failure) {
        throw diagnosed(tunnel, target, failure, began, stop);
    }
}

} // namespace rmqha::amqp
