#include "health/certificates.hpp"

#include "amqp/failure.hpp"
#include "base/certificate_remedies.hpp"
#include "config/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>

namespace rmqha::health {
namespace {

/// Private CAs are the rule, so the system's say nothing unless the context relies on them itself.
amqp::CertificateQuestion question_for(config::Node const& node, std::uint16_t port, base::TlsOptions const& tls)
{
    bool const verifies = !tls.insecure && (tls.enabled || !tls.cacert.empty());
    return {.host = node.host,
            .port = port,
            .server_name = tls.server_name.empty() ? node.host : tls.server_name,
            .authorities = verifies ? std::optional(tls.cacert) : std::nullopt};
}

/// Nothing unless the node's ports are the same from here: behind a tunnel or a mapping, others may answer there.
std::vector<TlsListener> reported_listeners(Node const& node, config::Node const& configured,
                                            std::vector<management::Listener> const& listed,
                                            base::TlsOptions const& tls)
{
    std::vector<TlsListener> listeners;
    bool is_direct = false;
    for (auto const& one : listed) {
        is_direct = is_direct || (one.node == node.name && one.port == configured.port);
        if (one.node == node.name && is_secured(one.protocol) && !one.protocol.starts_with("clustering")) {
            listeners.push_back({.protocol = one.protocol, .question = question_for(configured, one.port, tls)});
        }
    }
    for (auto& one : listeners) {
        one.why_unknown = is_direct && !configured.tunnel ? "" : "its ports are forwarded";
    }
    return listeners;
}

void add_certificate_gaps(Snapshot& snapshot)
{
    std::vector<Gap> gaps;
    bool has_met = false;
    bool has_verified = false;
    for (auto const& node : snapshot.nodes) {
        for (auto const& one : node.tls_listeners) {
            has_met = has_met || one.served;
            has_verified = has_verified || one.question.authorities;
            if (!one.served && node.up() && gaps.empty()) {
                gaps.push_back(skipped_gap_of(codes::Fact::certificates, node.object(),
                                              fmt::format("the certificate of {} on port {}: {}", one.protocol,
                                                          one.question.port, one.why_unknown),
                                              base::command("rmqha cluster tls check")));
            }
        }
    }
    if (has_met && !has_verified) {
        gaps.push_back(skipped_gap_of(codes::Fact::authorities, "cluster", "the names and the CA of its certificates",
                                      "set cacert in the context, beside tls = false if it uses the plain ports"));
    }
    if (has_met || !gaps.empty()) {
        std::erase_if(snapshot.gaps, [](Gap const& gap) { return gap.code == k_certificate_expires; });
    }
    make_typed(gaps, snapshot.reach);
    snapshot.gaps.insert(snapshot.gaps.end(), gaps.begin(), gaps.end());
}

} // namespace

bool is_secured(std::string const& protocol)
{
    return protocol.ends_with("/ssl") || protocol.starts_with("https");
}

void meet(std::vector<TlsListener*> const& listeners, base::TimePoint deadline, base::Stop const& stop)
{
    std::vector<std::future<void>> meetings;
    meetings.reserve(listeners.size());
    for (auto* const one : listeners) {
        meetings.push_back(std::async(std::launch::async, [one, deadline, &stop] {
            try {
                one->served = amqp::served_certificate(one->question, deadline, stop);
            } catch (amqp::Failure const& failure) {
                one->why_unknown = failure.what();
            }
        }));
    }
    std::ranges::for_each(meetings, &std::future<void>::get);
}

std::vector<CertificateFault> faults_of(TlsListener const& listener, std::chrono::system_clock::time_point now)
{
    std::vector<CertificateFault> faults;
    if (!listener.served) {
        return faults;
    }
    auto const& served = *listener.served;
    if (!served.failure.empty() && !served.expires) {
        faults.push_back({fmt::format("is not sent ({})", served.failure),
                          "check that its certfile and keyfile exist, and that the node can read them"});
    } else if (!served.failure.empty()) {
        faults.push_back(
            {fmt::format("allows no handshake ({}): its key probably does not belong to it", served.failure),
             base::k_match_key});
    }
    bool const has_expired = served.expires && *served.expires <= now;
    if (has_expired) {
        faults.push_back({"has expired", base::k_renew_certificate, true});
    }
    if (served.expires && listener.question.authorities) {
        if (!served.matches) {
            faults.push_back(
                {"is for other host names", fmt::format(R"({}, or set server_name in the context if that is not "{}")",
                                                        base::k_match_name, listener.question.server_name)});
        }
        if (!served.not_trusted.empty() && !has_expired) {
            faults.push_back({"is not trusted: " + served.not_trusted,
                              served.not_trusted.ends_with("purpose")
                                  ? "give the node a certificate with the extended key usage serverAuth"
                                  : base::k_complete_chain});
        }
    }
    return faults;
}

base::Advice with_reload(base::Advice const& remedy, std::string const& node)
{
    return base::advice("{}; then reload it: {}", remedy,
                        base::command("rabbitmqctl -n {} eval 'ssl:clear_pem_cache().'", node));
}

std::vector<TlsListener> own_listeners(config::Node const& node, base::TlsOptions const& tls)
{
    if (!tls.enabled || node.tunnel) {
        return {};
    }
    return {{.protocol = "amqp/ssl", .question = question_for(node, node.port, tls)},
            {.protocol = "https", .question = question_for(node, node.management_port, tls)}};
}

void add_tls_listeners(Snapshot& snapshot, management::Answer<std::vector<management::Listener>> const& listed,
                       config::Settings const& settings, base::TimePoint deadline, base::Stop const& stop)
{
    std::vector<TlsListener*> open;
    for (std::size_t i = 0; i < settings.nodes.size(); ++i) {
        auto& node = snapshot.nodes.at(i);
        if (value_of(listed) != nullptr) {
            node.tls_listeners = reported_listeners(node, settings.nodes[i], *value_of(listed), settings.tls);
        }
        if (node.tls_listeners.empty() && (node.amqp.by_tls_server || node.management.by_tls_server)) {
            node.tls_listeners = own_listeners(settings.nodes[i], settings.tls);
        }
        for (auto& one : node.tls_listeners) {
            if (one.why_unknown.empty() && node.up()) {
                open.push_back(&one);
            }
        }
    }
    meet(open, deadline, stop);
    add_certificate_gaps(snapshot);
}

} // namespace rmqha::health
