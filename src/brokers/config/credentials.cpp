#include "config/credentials.hpp"

#include "base/error.hpp"
#include "base/fd.hpp"
#include "base/file.hpp"
#include "base/login_variables.hpp"
#include "base/process.hpp"
#include "base/saved_text.hpp"
#include "base/secrets.hpp"
#include "base/wait.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <termios.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

namespace rmqha::config {

using base::Error;
using base::ExitCode;

namespace {

constexpr std::size_t k_longest_line = 65536; // no password is longer; stops us reading a device for ever

/// A file that an editor or PowerShell has written may begin with a byte-order mark, or be UTF-16.
std::string first_line(std::string const& saved)
{
    auto const text = base::saved_text(saved);
    auto line = std::string_view(text).substr(0, text.find('\n'));
    if (line.ends_with('\r')) {
        line.remove_suffix(1);
    }
    return std::string(line);
}

bool is_blank(char letter)
{
    return letter == ' ' || letter == '\t';
}

/// Reads from `fd` up to a line's end or the end of input, within the deadline. Takes one byte at a time, so that
/// what follows the line is left for whoever reads next (a body on standard input).
std::string read_line(int fd, std::string_view what, base::TimePoint deadline, base::Stop const& stop)
{
    std::string line;
    while (line.size() < k_longest_line) {
        if (!base::wait_readable(fd, deadline, stop)) {
            throw Error(ExitCode::timeout, fmt::format("{}: timed out waiting for the password", what),
                        "Allow more time with --deadline.");
        }
        char letter = 0;
        auto const got = ::read(fd, &letter, 1);
        if (got < 0 && errno != EINTR && errno != EAGAIN) {
            base::fail(ExitCode::config, "cannot read the password from {}: {}", what,
                       std::generic_category().message(errno));
        }
        if (got == 0 || (got > 0 && letter == '\n')) {
            break;
        }
        if (got > 0) {
            line += letter;
        }
    }
    return first_line(line);
}

/// The first line of a file; nothing when there is none. A pipe, as a shell's <(command) is, may be slow to give it.
std::optional<std::string> first_line_in(std::string const& path, base::TimePoint deadline, base::Stop const& stop)
{
    std::error_code unknown; // then reading tells why
    auto const status = std::filesystem::status(path, unknown);
    if (!std::filesystem::is_fifo(status) && !std::filesystem::is_character_file(status)) {
        auto const text = base::read_file(path);
        return text ? std::optional(first_line(*text)) : std::nullopt;
    }
    base::Fd const fd(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC)); // or it waits for a writer
    if (!fd) {
        base::fail(ExitCode::config, "cannot read {}: {}", path, std::generic_category().message(errno));
    }
    return read_line(fd.get(), path, deadline, stop);
}

/// No echo while it lives. TCSAFLUSH also forgets what was typed before the prompt.
class SilentTerminal {
public:
    explicit SilentTerminal(int fd) : m_fd(fd)
    {
        m_changed = ::tcgetattr(fd, &m_before) == 0;
        auto silent = m_before;
        silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
        silent.c_lflag |= ECHONL;
        m_changed = m_changed && ::tcsetattr(fd, TCSAFLUSH, &silent) == 0;
    }
    SilentTerminal(SilentTerminal const&) = delete;
    SilentTerminal& operator=(SilentTerminal const&) = delete;
    ~SilentTerminal()
    {
        if (m_changed) {
            ::tcsetattr(m_fd, TCSAFLUSH, &m_before);
        }
    }

    bool changed() const { return m_changed; }

private:
    int m_fd;
    termios m_before{};
    bool m_changed = false;
};

/// Reads a line without echo. Nothing if `fd` is no terminal.
std::optional<std::string> read_hidden(int fd, std::string const& prompt, base::TimePoint deadline,
                                       base::Stop const& stop)
{
    SilentTerminal const silent(fd);
    if (!silent.changed()) {
        return std::nullopt; // a password must never be typed in the open
    }
    [[maybe_unused]] auto const shown = ::write(fd, prompt.data(), prompt.size()); // it may be open for reading only
    return read_line(fd, "the terminal", deadline, stop);
}

std::string from_file(SecretPlace const& place, CredentialSources const& sources, base::TimePoint deadline,
                      base::Stop const& stop)
{
    auto const& [noun, path, command] = place;
    if (path == "-") {
        auto password = ::isatty(STDIN_FILENO) == 1 ? ask_on_input(noun + ": ", deadline, stop).value_or("")
                                                    : read_line(STDIN_FILENO, "standard input", deadline, stop);
        if (password.empty()) {
            throw Error(ExitCode::config, fmt::format("standard input: no {} in the first line", noun),
                        fmt::format("Write the {} and a newline to standard input.", noun));
        }
        return password;
    }
    auto const password = first_line_in(path, deadline, stop);
    if (!password) {
        throw Error(ExitCode::config, fmt::format("{} file {}: no such file", noun, path),
                    fmt::format("Write the {} into its first line and give it mode 0600.", noun));
    }
    if (password->empty()) {
        throw Error(ExitCode::config, fmt::format("{} file {}: the first line is empty", noun, path),
                    fmt::format("Write the {} into its first line.", noun));
    }
    if (sources.warn && base::readable_by_others(path)) {
        sources.warn(fmt::format("{} file {} is accessible to other users; set its mode to 0600", noun, path));
    }
    if (sources.warn && noun == "password" && (is_blank(password->front()) || is_blank(password->back()))) {
        sources.warn(fmt::format(
            "password file {}: the password begins or ends with a space; the space counts as part of the password",
            path));
    }
    return *password;
}

std::string from_command(SecretPlace const& place, base::TimePoint deadline, base::Stop const& stop)
{
    auto const& [noun, path, command] = place;
    base::Finished finished;
    bool const for_token = noun == "token";
    auto const name = for_token ? to_string(place) : fmt::format("password command \"{}\"", base::masked_command(command));
    try {
        finished = base::run({.argv = {"sh", "-c", command},
                              .environment = base::login_variables(), // it is part of the login
                              .input = {},
                              .folder = {}},
                             deadline, stop);
    } catch (Error const& error) {
        if (error.code() != ExitCode::timeout) {
            throw;
        }
        throw Error(ExitCode::timeout, name + ": did not finish in time",
                    "Allow more time with --deadline.");
    }
    if (finished.status != 0) {
        auto const errors = finished.errors.substr(0, finished.errors.find_last_not_of("\r\n") + 1);
        auto const reason = first_line(for_token ? errors.substr(errors.rfind('\n') + 1) : errors);
        throw Error(ExitCode::config,
                    fmt::format("{}: exited with status {}{}{}", name, finished.status,
                                reason.empty() ? "" : ": ", reason),
                    fmt::format("It must print the {} as its first line and exit with status 0.", noun));
    }
    auto password = first_line(finished.output);
    if (password.empty()) {
        throw Error(ExitCode::config, fmt::format("{}: printed no {}", name, noun),
                    fmt::format("It must print the {} as its first line.", noun));
    }
    return password;
}

} // namespace

std::string to_string(SecretPlace const& place)
{
    return place.file.empty() ? place.noun + " command" : fmt::format("{} file {}", place.noun, place.file);
}

std::string read_secret(SecretPlace const& place, CredentialSources const& sources, base::TimePoint deadline,
                        base::Stop const& stop)
{
    return place.file.empty() ? from_command(place, deadline, stop) : from_file(place, sources, deadline, stop);
}

std::optional<SecretPlace> password_place(Settings const& settings, CredentialSources const& sources)
{
    bool const overruled = (sources.variable_first && !sources.variable.empty()) || !settings.uri_password.empty();
    if (overruled || (settings.password_file.empty() && settings.password_command.empty())) {
        return std::nullopt;
    }
    return SecretPlace{.file = settings.password_file, .command = settings.password_command};
}

base::Credentials find_credentials(Settings const& settings, CredentialSources const& sources, base::TimePoint deadline,
                                   base::Stop const& stop)
{
    base::Credentials found{.user = settings.user, .password = {}};
    if (sources.variable_first && !sources.variable.empty()) {
        found.password = sources.variable;
    } else if (!settings.uri_password.empty()) {
        found.password = settings.uri_password;
    } else if (auto const place = password_place(settings, sources)) {
        found.password = read_secret(*place, sources, deadline, stop);
    } else if (!sources.variable.empty()) {
        found.password = sources.variable;
    } else if (!settings.tls.cert.empty() && !settings.login_given) {
        found = {.user = {}, .password = {}, .external = true};
    } else if (settings.user == "guest") {
        found.password = "guest"; // the account every fresh broker has, for local logins only
    } else {
        auto const answer = sources.ask ? sources.ask(fmt::format("Password for {}: ", settings.user)) : std::nullopt;
        if (!answer) {
            throw Error(ExitCode::config,
                        fmt::format("no password for user \"{}\", and no terminal to ask for it", settings.user),
                        "Give it with --password-file, --password-command or RMQHA_PASSWORD.");
        }
        found.password = *answer;
    }
    return found;
}

void exit_for_new_credentials(base::Error const& failure)
{
    if (failure.code() == base::ExitCode::denied && base::environment("CREDENTIALS_DIRECTORY")) {
        throw base::Error(failure.code(), failure.what(), "Exiting, so that systemd reads the password again.");
    }
}

std::optional<std::string> ask_password(std::string const& prompt, base::TimePoint deadline, base::Stop const& stop)
{
    base::Fd const terminal(::open("/dev/tty", O_RDWR | O_NOCTTY | O_CLOEXEC));
    return terminal ? read_hidden(terminal.get(), prompt, deadline, stop) : std::nullopt;
}

std::optional<std::string> ask_on_input(std::string const& prompt, base::TimePoint deadline, base::Stop const& stop)
{
    return read_hidden(STDIN_FILENO, prompt, deadline, stop);
}

} // namespace rmqha::config
