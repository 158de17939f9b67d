#include "base/advice.hpp"
#include "base/last_line.hpp"
#include "base/shell.hpp"
#include "tunnel/forwarder.hpp"
#include "tunnel/handshake.hpp"
#include "tunnel/kinds.hpp"
#include "tunnel/probe.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <filesystem>

namespace rmqha::tunnel {

namespace {

/// What a person would type to log in there.
std::vector<std::string> ssh_login(Via const& via)
{
    std::vector<std::string> words{"ssh"};
    for (auto const& [option, value] : {std::pair("-F", via.ssh_config), std::pair("-l", via.user),
                                        std::pair("-p", via.port == 0 ? "" : std::to_string(via.port))}) {
        if (!value.empty()) {
            words.insert(words.end(), {option, value});
        }
    }
    words.push_back(via.host);
    return words;
}

/// A SOCKS proxy on a Unix socket, which other users of this host cannot use. The forward of a shared connection
/// (ControlMaster) would outlast rmqha. Refused forwards are logged at the level INFO.
Forwarder::Program ssh_program(Via const& via)
{
    auto const argv = [via](std::string const& socket) {
        auto words = ssh_login(via);
        words.insert(words.begin() + 1,
                     {"-N", "-D", socket, "-S", "none", "-o", "BatchMode=yes", "-o", "ClearAllForwardings=no", "-o",
                      "ExitOnForwardFailure=no", "-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=3", "-o",
                      "LogLevel=INFO"});
        return words;
    };
    auto const address = [](std::string const& socket, std::string const& /*output*/) {
        std::error_code missing;
        return std::filesystem::is_socket(socket, missing) ? std::optional(socket) : std::nullopt;
    };
    // Servers ban hosts whose logins fail too often.
    return {.argv = argv, .address = address, .longest_pause = std::chrono::seconds(16)};
}

/// One ssh connection for all nodes and ports.
class SshTunnel final : public base::Tunnel {
public:
    explicit SshTunnel(Via via) : m_via(std::move(via)), m_label(tunnel::label(m_via)), m_ssh(ssh_program(m_via)) {}

    std::string const& label() const override { return m_label; }
    void prepare(Target const& /*target*/) override { m_ssh.start(); }

    Entry entry(Target const& /*target*/, base::TimePoint deadline, base::Stop const& stop) override
    {
        return {.proxy = "socks5h://localhost" + socket_path(deadline, stop)};
    }

    base::Fd connect(Target const& target, base::TimePoint deadline, base::Stop const& stop) override
    {
        auto const path = socket_path(deadline, stop);
        auto const began = std::chrono::steady_clock::now();
        try {
            return connect_by(path, target, deadline, stop);
        } catch (base::TunnelError const& error) {
            if (error.cause() == base::TunnelError::Cause::node_silent) { // the caller diagnoses every timeout
                throw;
            }
            throw diagnose({target, began, std::chrono::steady_clock::now()}, stop).value_or(error);
        }
    }

    std::optional<base::TunnelError> diagnose(Symptom const& symptom, base::Stop const& stop) override
    {
        auto const state = m_ssh.state();
        if (!state.address || state.last_end >= symptom.began) {
            return ended(state);
        }
        std::lock_guard const lock(m_testing);
        if (auto found = m_probe.after(symptom.ended, [&] { return test(symptom, stop); })) {
            return found;
        }
        if (!symptom.timed_out && is_prohibited(*state.address, symptom.target, stop)) {
            return broken(m_label,
                          "the ssh server does not allow forwarding to " +
                              authority(symptom.target.host, symptom.target.port),
                          "Check AllowTcpForwarding and PermitOpen on that server.");
        }
        return std::nullopt;
    }

private:
    base::Advice hint() const
    {
        return fmt::format("`{}` must log in without a question. The state of the nodes is not known.",
                           base::shell_line(ssh_login(m_via)));
    }

    base::TunnelError ended(Forwarder::State const& state) const
    {
        auto reason = base::last_line(state.last_errors);
        reason.erase(0, reason.starts_with("ssh: ") ? 5 : 0);
        return broken(m_label, reason.empty() || reason.starts_with("channel ") ? "ssh has ended" : reason, hint());
    }

    std::string socket_path(base::TimePoint deadline, base::Stop const& stop)
    {
        auto const state = m_ssh.open(deadline, stop);
        if (!state.address) {
            throw state.running ? broken(m_label, "ssh takes too long to connect and log in",
                                         "Allow more time with --connection-timeout and --deadline. " + hint())
                                : ended(state);
        }
        return *state.address;
    }

    Handshake greeted(std::string const& path, base::TimePoint deadline, base::Stop const& stop) const
    {
        sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
        path.copy(address.sun_path, sizeof address.sun_path - 1);
        base::Fd socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        if (::connect(socket.get(), reinterpret_cast<sockaddr const*>(&address), sizeof address) != 0) {
            throw broken(m_label, "ssh accepts no connections", hint());
        }
        Handshake handshake(std::move(socket), m_via, hint(), deadline, stop);
        handshake.greet_socks();
        return handshake;
    }

    base::Fd connect_by(std::string const& path, Target const& target, base::TimePoint deadline,
                        base::Stop const& stop) const
    {
        auto handshake = greeted(path, deadline, stop);
        handshake.connect_socks(target);
        return handshake.release();
    }

    /// Nothing listens on port 0, so its refusal takes one round trip to the server.
    bool server_answers(std::string const& path, base::Stop const& stop) const
    {
        auto const deadline = std::chrono::steady_clock::now() + k_probe_time;
        try {
            try {
                connect_by(path, {"127.0.0.1", 0}, deadline, stop);
            } catch (base::TunnelError const& error) {
                if (error.cause() != base::TunnelError::Cause::node_refused) {
                    return false;
                }
            }
            greeted(path, deadline + k_probe_time, stop); // an ssh that is ending closes the socket, too
            return true;
        } catch (base::TunnelError const&) {
            return false;
        }
    }

    /// ssh logs why a connection failed, but not where it led: so its line counts only if it is the only one.
    bool is_prohibited(std::string const& path, Target const& target, base::Stop const& stop)
    {
        constexpr int k_most_tries = 5;
        constexpr std::string_view k_failure = "open failed";
        std::string errors;
        for (int tries = 0; tries < k_most_tries; ++tries) {
            m_ssh.clear_errors();
            try {
                connect_by(path, target, std::chrono::steady_clock::now() + k_probe_time, stop);
                return false;
            } catch (base::TunnelError const&) {
                errors = m_ssh.state().errors;
            }
            if (errors.find(k_failure) == errors.rfind(k_failure)) {
                break;
            }
        }
        return errors.contains("administratively prohibited");
    }

    std::optional<base::TunnelError> test(Symptom const& symptom, base::Stop const& stop)
    {
        auto const before = m_ssh.state();
        bool const answered = server_answers(before.address.value_or(""), stop);
        if (auto const after = m_ssh.state(); after.last_end >= symptom.began) {
            return ended(after);
        }
        if (!answered) {
            m_ssh.close(symptom.began);
            return broken(m_label, "the ssh server does not answer", hint());
        }
        return std::nullopt;
    }

    Via const m_via;
    std::string const m_label;
    Forwarder m_ssh;
    std::mutex m_testing; ///< each test reads what ssh logs meanwhile
    Probe m_probe;
};

} // namespace

std::shared_ptr<base::Tunnel> make_ssh_tunnel(Via const& via)
{
    return std::make_shared<SshTunnel>(via);
}

} // namespace rmqha::tunnel
