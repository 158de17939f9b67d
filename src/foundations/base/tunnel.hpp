#pragma once

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/fd.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace rmqha::base {

/// Why a connection through a tunnel failed.
class TunnelError : public Error {
public:
    enum class Cause {
        tunnel,       ///< nothing is known about the node
        node_refused, ///< the far end of the tunnel reports that it cannot connect to the node
        node_silent,
    };

    TunnelError(Cause cause, std::string const& message, Advice hint = {})
        : Error(ExitCode::unavailable, message, std::move(hint)), m_cause(cause)
    {
    }

    Cause cause() const noexcept { return m_cause; }

private:
    Cause m_cause;
};

/// The way to nodes that this host cannot reach directly. It opens when it is first needed, and again after it has
/// failed. Thread-safe; every wait throws Interrupted on a stop.
class Tunnel {
public:
    /// A port of a node, as the far end of the tunnel names it.
    struct Target {
        std::string host;
        std::uint16_t port = 0;

        bool operator==(Target const&) const = default;
    };

    /// How an HTTP client gets in: one of the two.
    struct Entry {
        std::string proxy{};          ///< a URL as curl takes it; may hold a password
        std::uint16_t local_port = 0; ///< on 127.0.0.1
    };

    /// What a client saw of a connection that failed.
    struct Symptom {
        Target target;
        TimePoint began; ///< after entry() or connect() had returned
        TimePoint ended;
        bool timed_out = false;
    };

    Tunnel() = default;
    Tunnel(Tunnel const&) = delete;
    Tunnel& operator=(Tunnel const&) = delete;
    virtual ~Tunnel() = default;

    /// "ssh://bastion": for messages, and to tell equal addresses behind different tunnels apart. Has no password.
    virtual std::string const& label() const = 0;

    /// Begins to open the way to `target`, and does not wait.
    virtual void prepare(Target const& target) = 0;
    /// Throws TunnelError.
    virtual Entry entry(Target const& target, TimePoint deadline, Stop const& stop) = 0;
    /// A non-blocking socket that leads to `target`. Throws TunnelError.
    virtual Fd connect(Target const& target, TimePoint deadline, Stop const& stop) = 0;

    /// Tests the tunnel, which may take two seconds. Nothing: it works, and what the client saw came from the node.
    virtual std::optional<TunnelError> diagnose(Symptom const& symptom, Stop const& stop) = 0;
};

} // namespace rmqha::base
