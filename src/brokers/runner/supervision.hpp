#pragma once

#include "base/advice.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::runner {

/// Whether a node starts when its host boots, and the commands that change this.
struct Autostart {
    bool enabled = false;
    std::vector<std::string> enable;
    std::vector<std::string> disable{};
};

/// Whether Kubernetes calls a node's pod ready, or Docker its container healthy.
struct Readiness {
    bool is_ready = true;
    bool is_enforced = false;      ///< clients are sent only to those that are ready; Docker sends them regardless
    bool is_early = false;         ///< its probe has not had the time to pass
    bool is_unselected = false;    ///< its pod is ready, but no Service selects it: no wait will change that
    std::string reason{};          ///< why it is not: "pod mq-0 is not ready: its readiness probe (TCP amqp) …"
    base::Advice status_command{}; ///< shows more
};

/// Whether all of these containers fail their health check. If their nodes serve, it is the check that is wrong. Pure.
bool is_check_broken(std::vector<Readiness> const& containers);

/// For a node whose data is deleted with its pod or container.
inline constexpr auto* k_persistent_volume_remedy =
    "deploy it so that its data survives a restart, on a persistent volume";

/// What systemd, Docker or Kubernetes reports of a node's process.
struct Supervision {
    std::string supervisor{}; ///< "systemd", "Docker" or "Kubernetes"
    std::string state{};      ///< in its own words: "activating (auto-restart)", "exited", "CrashLoopBackOff"
    std::string result{};     ///< how the last run has failed: "exit status 1", "signal 9"; empty if not, or not known
    std::string run{};        ///< differs after each start
    unsigned restarts = 0;    ///< automatic ones
    bool starting = false;    ///< the process has not yet reported that it is ready; only systemd is told that
    bool backing_off = false; ///< it has exited, and waits for its next automatic restart
    bool out_of_memory = false;           ///< the kernel killed it for that reason, the last time it exited
    std::optional<Autostart> autostart{}; ///< of a systemd unit that can be enabled
    std::vector<std::string> unmask{};    ///< the command without which it cannot be started; empty: it is not masked
    std::string refusal{};                ///< why its last start did not run the node, such as an unmet condition
    bool is_bypassed = false;             ///< the node runs, but something else has started it
    std::optional<Readiness> readiness{}; ///< of a running pod, or a running container that has a health check
    std::optional<std::uint64_t> memory_limit{}; ///< of its container or unit, in bytes; nothing: it has none
};

/// "systemd: activating (auto-restart); its last run ended with exit status 1; restarted 3 times". Pure.
std::string to_text(Supervision const& supervision);

/// Tells a crash loop from what the supervisor reports of a node that does not serve, again and again.
class CrashWatch {
public:
    CrashWatch() = default;
    /// The end of that run does not count: what made it fail may have been mended since.
    explicit CrashWatch(std::string earlier_run) : m_earlier_run(std::move(earlier_run)) {}

    /// Whether a run has ended, and the supervisor goes on restarting the node.
    bool has_crashed(Supervision const& now);

private:
    std::optional<std::string> m_earlier_run;
    std::optional<unsigned> m_restarts;
};

} // namespace rmqha::runner
