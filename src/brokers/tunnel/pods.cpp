#include "base/advice.hpp"
#include "base/last_line.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "tunnel/forwarder.hpp"
#include "tunnel/handshake.hpp"
#include "tunnel/kinds.hpp"
#include "tunnel/probe.hpp"

#include <fmt/format.h>

#include <map>

namespace rmqha::tunnel {

namespace {

constexpr char const* k_loopback = "127.0.0.1";

/// Of "Forwarding from 127.0.0.1:40123 -> 5672".
std::optional<std::string> forwarded_port(std::string const& /*socket*/, std::string const& output)
{
    constexpr std::string_view k_before = "from 127.0.0.1:";
    auto const begin = output.find(k_before);
    auto const end = output.find(" ->", begin);
    if (end == std::string::npos) {
        return std::nullopt;
    }
    return output.substr(begin + k_before.size(), end - begin - k_before.size());
}

/// One `kubectl port-forward` for each port of each pod: a forward ends when one of its ports is closed, as that for
/// AMQP is on a drained node.
class PodTunnel final : public base::Tunnel {
public:
    explicit PodTunnel(Via const& via) : m_kubectl(kubectl_words(via)), m_label(tunnel::label(via)) {}

    std::string const& label() const override { return m_label; }
    void prepare(Target const& target) override { forward_to(target).start(); }

    Entry entry(Target const& target, base::TimePoint deadline, base::Stop const& stop) override
    {
        auto const state = forward_to(target).open(deadline, stop);
        if (auto const port = base::parse_integer(state.address.value_or(""), 1, UINT16_MAX)) {
            return {.local_port = static_cast<std::uint16_t>(*port)};
        }
        throw state.running
            ? broken(m_label, fmt::format("the port-forward to {} did not open in time", pod_of(target.host)),
                     "Allow more time with --connection-timeout and --deadline. " + hint())
            : error_in(state.last_errors, target);
    }

    base::Fd connect(Target const& target, base::TimePoint deadline, base::Stop const& stop) override
    {
        auto const port = entry(target, deadline, stop).local_port;
        try {
            return connect_to(k_loopback, port, deadline, stop);
        } catch (base::Error const&) {
            auto& forward = forward_to(target);
            forward.close(std::chrono::steady_clock::now());
            throw error_in(forward.state().last_errors, target);
        }
    }

    std::optional<base::TunnelError> diagnose(Symptom const& symptom, base::Stop const& stop) override
    {
        constexpr std::chrono::seconds k_proven{10}; // a forward that has just opened has shown that it works
        auto& forward = forward_to(symptom.target);
        auto const state = forward.state();
        if (state.last_end >= symptom.began || !state.address) {
            return error_in(state.last_errors, symptom.target);
        }
        // kubectl does not notice that its connection has died, so the next request gets a new forward.
        forward.close(symptom.began);
        if (state.errors.contains("rror")) {
            return error_in(state.errors, symptom.target);
        }
        if (symptom.began - state.opened > k_proven) {
            return error_in("", symptom.target);
        }
        return m_probe.after(symptom.ended, [&] { return ask_kubernetes(symptom.target, stop); });
    }

private:
    base::Advice hint() const
    {
        return fmt::format("`{} get pods` must work, and you need the right to create pods/portforward. The state of "
                           "the nodes is not known.",
                           base::shell_line(m_kubectl));
    }

    base::TunnelError error_in(std::string const& errors, Target const& target) const
    {
        constexpr auto k_node = base::TunnelError::Cause::node_refused;
        auto const says = [&](std::string const& words) { return errors.contains(words); };
        auto const pod = pod_of(target.host);
        if (says(fmt::format(R"(pods "{}" not found)", pod))) {
            return {k_node, fmt::format("there is no pod {}", pod),
                    base::advice("If the cluster has changed, run `{}` again.",
                                 base::command("rmqha context import kubernetes"))};
        }
        if (says("pod is not running")) {
            return {k_node, fmt::format("pod {} is not running", pod)};
        }
        if (says(fmt::format("error forwarding port {} ", target.port)) && (says("refused") || says("Refused"))) {
            return {k_node, "connection refused"};
        }
        auto reason = base::last_line(errors);
        reason.erase(0, reason.starts_with("error: ") ? 7 : 0);
        return broken(m_label, fmt::format("port-forward to {}: {}", pod, reason.empty() ? "connection lost" : reason),
                      hint());
    }

    std::optional<base::TunnelError> ask_kubernetes(Target const& target, base::Stop const& stop) const
    {
        base::Command command{.argv = m_kubectl, .own_session = true};
        command.argv.insert(command.argv.end(),
                            {"get", "pod/" + pod_of(target.host), "--ignore-not-found", "-o", "name"});
        try {
            auto const finished = base::run(command, std::chrono::steady_clock::now() + k_probe_time, stop);
            return finished.status == 0 ? std::nullopt : std::optional(error_in(finished.errors, target));
        } catch (base::Error const&) {
            return broken(m_label, "Kubernetes does not answer", hint());
        }
    }

    Forwarder& forward_to(Target const& target)
    {
        auto words = m_kubectl;
        words.insert(words.end(), {"port-forward", "--address", k_loopback, "pod/" + pod_of(target.host),
                                   fmt::format(":{}", target.port)});
        std::lock_guard const lock(m_mutex);
        return m_forwards
            .try_emplace(words, Forwarder::Program{.argv = [words](std::string const& /*socket*/) { return words; },
                                                   .address = forwarded_port,
                                                   .longest_pause = std::chrono::seconds(2)})
            .first->second;
    }

    std::vector<std::string> const m_kubectl;
    std::string const m_label;
    std::mutex m_mutex;
    std::map<std::vector<std::string>, Forwarder> m_forwards;
    Probe m_probe;
};

} // namespace

std::string pod_of(std::string const& host)
{
    return host.substr(0, host.find('.'));
}

std::vector<std::string> kubectl_words(Via const& via)
{
    std::vector<std::string> words{"kubectl"};
    if (!via.kube_context.empty()) {
        words.insert(words.end(), {"--context", via.kube_context});
    }
    if (!via.kube_namespace.empty()) {
        words.insert(words.end(), {"-n", via.kube_namespace});
    }
    return words;
}

std::shared_ptr<base::Tunnel> make_pod_tunnel(Via const& via)
{
    return std::make_shared<PodTunnel>(via);
}

} // namespace rmqha::tunnel
