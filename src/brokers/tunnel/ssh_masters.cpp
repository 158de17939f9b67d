#include "tunnel/ssh_masters.hpp"

#include "tunnel/forwarder.hpp"

#include <filesystem>

namespace rmqha::tunnel {
namespace {

/// The first value of an option counts, so these go before the others.
std::vector<std::string> with_options(std::vector<std::string> login, std::vector<std::string> const& options)
{
    login.insert(login.begin() + 1, options.begin(), options.end());
    return login;
}

bool has_own_master(std::vector<std::string> const& login, base::TimePoint deadline, base::Stop const& stop)
{
    try {
        return base::run({.argv = with_options(login, {"-O", "check"}), .own_session = true}, deadline, stop).status ==
               0;
    } catch (base::Error const&) { // the command will fail in the same way, and say so
        return false;
    }
}

/// Given only where they are needed, since an older ssh does not know them.
std::vector<std::string> overrides_for(std::vector<std::string> const& login, base::TimePoint deadline,
                                       base::Stop const& stop)
{
    std::vector<std::string> options;
    try {
        auto const settings =
            base::run({.argv = with_options(login, {"-G"}), .own_session = true}, deadline, stop).output;
        for (auto const& [setting, option] :
             {std::pair("\nstdinnull yes", "-oStdinNull=no"), std::pair("\nremotecommand ", "-oRemoteCommand=none"),
              std::pair("\nrequesttty force", "-T")}) {
            if (settings.contains(setting)) {
                options.emplace_back(option);
            }
        }
    } catch (base::Error const&) { // the command will fail in the same way, and say so
    }
    return options;
}

Forwarder::Program master_program(std::vector<std::string> const& login)
{
    auto const argv = [login](std::string const& socket) {
        return with_options(login, {"-N", "-S", socket, "-o", "ControlMaster=yes", "-o", "ControlPersist=no"});
    };
    auto const address = [](std::string const& socket, std::string const& /*output*/) {
        std::error_code missing;
        return std::filesystem::is_socket(socket, missing) ? std::optional(socket) : std::nullopt;
    };
    return {.argv = argv, .address = address, .longest_pause = std::chrono::seconds(1)};
}

/// Whether ssh has ended for a reason that has nothing to do with the host, such as a /tmp without room for the socket.
bool cannot_share(std::string const& errors)
{
    return errors.empty() || errors.contains("/tmp/rmqha-") ||
           errors.starts_with("cannot "); // as Forwarder says it, not ssh
}

} // namespace

SshMasters::SshMasters() = default;
SshMasters::~SshMasters() = default;

std::shared_ptr<Forwarder> SshMasters::forwarder_for(std::vector<std::string> const& login, base::TimePoint deadline,
                                                     base::Stop const& stop)
{
    std::lock_guard const lock(m_mutex);
    if (!m_masters.contains(login)) {
        m_masters.emplace(login, has_own_master(login, deadline, stop)
                                     ? nullptr
                                     : std::make_shared<Forwarder>(master_program(login)));
    }
    return m_masters.at(login);
}

SshMasters::Master SshMasters::open(std::vector<std::string> const& login, base::TimePoint deadline,
                                    base::Stop const& stop)
{
    auto master = connect(login, deadline, stop);
    std::lock_guard const lock(m_mutex);
    if (!m_options.contains(login)) {
        m_options.emplace(login, overrides_for(login, deadline, stop));
    }
    master.options = m_options.at(login);
    return master;
}

SshMasters::Master SshMasters::connect(std::vector<std::string> const& login, base::TimePoint deadline,
                                       base::Stop const& stop)
{
    auto const forwarder = forwarder_for(login, deadline, stop);
    if (!forwarder) {
        return {};
    }
    auto const state = forwarder->open(deadline, stop);
    if (state.address) {
        return {.socket = *state.address};
    }
    if (state.running) {
        return {.errors = "the login timed out"};
    }
    if (!cannot_share(state.last_errors)) {
        return {.errors = state.last_errors};
    }
    std::lock_guard const lock(m_mutex);
    m_masters[login] = nullptr;
    return {};
}

} // namespace rmqha::tunnel
