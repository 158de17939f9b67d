#include "base/encoding.hpp"
#include "tunnel/handshake.hpp"
#include "tunnel/kinds.hpp"
#include "tunnel/probe.hpp"

#include <fmt/format.h>

namespace rmqha::tunnel {

namespace {

/// A SOCKS 5 or HTTP proxy that somebody else runs.
class ProxyTunnel final : public base::Tunnel {
public:
    explicit ProxyTunnel(Via via) : m_via(std::move(via)), m_label(tunnel::label(m_via)) {}

    std::string const& label() const override { return m_label; }
    void prepare(Target const& /*target*/) override {}

    Entry entry(Target const& /*target*/, base::TimePoint /*deadline*/, base::Stop const& /*stop*/) override
    {
        auto const login = m_via.user.empty() ? std::string()
                                              : fmt::format("{}:{}@", base::percent_encoded(m_via.user),
                                                            base::percent_encoded(m_via.password));
        return {.proxy = fmt::format("{}://{}{}", is_socks() ? "socks5h" : "http", login,
                                     authority(m_via.host, m_via.port))};
    }

    base::Fd connect(Target const& target, base::TimePoint deadline, base::Stop const& stop) override
    {
        auto handshake = greeted(deadline, stop);
        is_socks() ? handshake.connect_socks(target) : handshake.connect_http(target);
        return handshake.release();
    }

    std::optional<base::TunnelError> diagnose(Symptom const& symptom, base::Stop const& stop) override
    {
        auto found = m_probe.after(symptom.ended, [&] { return ping(stop); });
        if (found || symptom.timed_out) {
            return found;
        }
        try { // the proxy says whether its rules are the reason, or the node
            connect(symptom.target, std::chrono::steady_clock::now() + k_probe_time, stop);
            return std::nullopt;
        } catch (base::TunnelError const& error) {
            return error;
        }
    }

private:
    static constexpr auto* k_hint = "Check the proxy's address, login and rules. The state of the nodes is not known.";

    bool is_socks() const { return m_via.kind == Via::Kind::socks5; }

    Handshake greeted(base::TimePoint deadline, base::Stop const& stop) const
    {
        base::Fd socket;
        try {
            socket = connect_to(m_via.host, m_via.port, deadline, stop);
        } catch (base::Error const& error) {
            throw broken(m_label, error.what(), k_hint);
        }
        Handshake handshake(std::move(socket), m_via, k_hint, deadline, stop);
        if (is_socks()) {
            handshake.greet_socks();
        }
        return handshake;
    }

    std::optional<base::TunnelError> ping(base::Stop const& stop) const
    {
        try {
            auto handshake = greeted(std::chrono::steady_clock::now() + k_probe_time, stop);
            if (!is_socks()) {
                handshake.ping_http();
            }
            return std::nullopt;
        } catch (base::TunnelError const& error) {
            return error;
        }
    }

    Via const m_via;
    std::string const m_label;
    Probe m_probe;
};

} // namespace

std::shared_ptr<base::Tunnel> make_proxy_tunnel(Via const& via)
{
    return std::make_shared<ProxyTunnel>(via);
}

} // namespace rmqha::tunnel
