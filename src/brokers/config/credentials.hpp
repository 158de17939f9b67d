#pragma once

#include "base/clock.hpp"
#include "base/connection_options.hpp"
#include "base/error.hpp"
#include "config/settings.hpp"

#include <functional>
#include <optional>
#include <string>

namespace rmqha::base {
class Stop;
}

namespace rmqha::config {

/// Where find_credentials() may look besides the settings.
struct CredentialSources {
    std::string variable; ///< RMQHA_PASSWORD; empty when unset
    /// What the settings say of a password stands in a configuration file, which a variable of the environment beats.
    bool variable_first = false;
    /// Asks the user; nothing when there is nobody to ask. Usually calls ask_password().
    std::function<std::optional<std::string>(std::string const& prompt)> ask;
    std::function<void(std::string const&)> warn; ///< told of a password file that others may read
};

/// A file or a command whose first line is a secret.
struct SecretPlace {
    std::string noun = "password"; ///< or "token"
    std::string file{};            ///< "-" is standard input; empty: the command
    std::string command{};
};

/// "password file /etc/rmqha/prod.password", "token command".
std::string to_string(SecretPlace const& place);

/// Never empty. Of `sources` it only uses `warn`. Throws as find_credentials() does.
std::string read_secret(SecretPlace const& place, CredentialSources const& sources, base::TimePoint deadline,
                        base::Stop const& stop);

/// Where find_credentials() reads the password; nothing if it has it from elsewhere. Pure.
std::optional<SecretPlace> password_place(Settings const& settings, CredentialSources const& sources);

/// Who logs in: RMQHA_PASSWORD when it comes first, else the password from the URI, else password_file, else
/// password_command, else RMQHA_PASSWORD, else "guest" for guest, else by asking. With a client certificate and neither
/// user nor password given: SASL EXTERNAL. Throws Error(config) saying how to give a password; Error(timeout) or
/// Interrupted while the command or the prompt is waited for.
base::Credentials find_credentials(Settings const& settings, CredentialSources const& sources, base::TimePoint deadline,
                                   base::Stop const& stop);

/// Throws `failure` if it is a refused login, and this is a service with credentials of systemd: those are copies,
/// which only a restart renews.
void exit_for_new_credentials(base::Error const& failure);

/// Asks on the terminal (/dev/tty) without echo; nothing when there is none. The terminal is put right again also when
/// the deadline passes (Error(timeout)) or a stop comes (Interrupted).
std::optional<std::string> ask_password(std::string const& prompt, base::TimePoint deadline, base::Stop const& stop);
/// The same on standard input; nothing when that is no terminal.
std::optional<std::string> ask_on_input(std::string const& prompt, base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::config
