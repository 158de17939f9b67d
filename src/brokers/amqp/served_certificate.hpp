#pragma once

#include "base/clock.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace rmqha::base {
class Stop;
}

namespace rmqha::amqp {

/// What a client meets at a TLS listener of any protocol.
struct ServedCertificate {
    std::string subject{};
    std::optional<std::chrono::system_clock::time_point> expires{}; ///< nothing: no certificate came
    bool matches = false;                                           ///< the name that clients verify
    std::string not_trusted{};                                      ///< why; empty when it is
    std::string failure{}; ///< why the handshake failed, for another reason than these
};

struct CertificateQuestion {
    std::string host;
    std::uint16_t port = 0;
    std::string server_name{};
    std::optional<std::string> authorities{}; ///< a PEM file; empty for the system's; nothing: none
};

/// Shakes hands until the server has proved that it has the certificate's key, and leaves before it would have to show
/// a certificate itself. Throws Failure if no TLS server answers, Error(config) for unusable authorities, Interrupted.
ServedCertificate served_certificate(CertificateQuestion const& question, base::TimePoint deadline,
                                     base::Stop const& stop);

} // namespace rmqha::amqp
