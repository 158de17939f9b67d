#pragma once

#include "base/advice.hpp"
#include "config/node.hpp"
#include "health/snapshot.hpp"

#include <string>
#include <vector>

namespace rmqha::config {
struct Settings;
}

/// The TLS listeners of nodes, as clients meet them.
namespace rmqha::health {

inline constexpr char const* k_certificate_expires = "CERTIFICATE-EXPIRES";
inline constexpr char const* k_certificate_rejected = "CERTIFICATE-REJECTED";

/// Whether a listener with this protocol, as the broker calls it, uses TLS.
bool is_secured(std::string const& protocol);
/// Shakes hands with all of them at once, and fills in what it meets. Throws Error(config) for unusable authorities,
/// and Interrupted.
void meet(std::vector<TlsListener*> const& listeners, base::TimePoint deadline, base::Stop const& stop);

/// Why clients turn away from a listener.
struct CertificateFault {
    std::string text; ///< "is for other host names"
    base::Advice remedy;
    bool is_expiry = false;
};
/// The worst first. Name and authority are judged only if the question has authorities. Pure.
std::vector<CertificateFault> faults_of(TlsListener const& listener, std::chrono::system_clock::time_point now);

/// "...; then reload it: rabbitmqctl ...". Pure.
base::Advice with_reload(base::Advice const& remedy, std::string const& node);

/// The listeners that rmqha itself is configured to use at this node; none without TLS. Pure.
std::vector<TlsListener> own_listeners(config::Node const& node, base::TlsOptions const& tls);

/// Gives each configured node the TLS listeners that can be reached from here, and notes as gaps what is not checked.
/// `listed` are those that the cluster reports.
void add_tls_listeners(Snapshot& snapshot, management::Answer<std::vector<management::Listener>> const& listed,
                       config::Settings const& settings, base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::health
