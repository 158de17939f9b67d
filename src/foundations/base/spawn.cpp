#include "base/spawn.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/login_variables.hpp"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <sstream>
#include <string_view>
#include <system_error>

extern char** environ; // NOLINT(readability-redundant-declaration)

namespace rmqha::base {

namespace {

std::vector<std::string> environment_of(Command const& command)
{
    std::vector<std::string> merged;
    auto const& hidden = command.hidden_variables;
    bool const with_login = environment("RMQHA_PASS_LOGIN") == "true";
    for (char** entry = environ; *entry != nullptr; ++entry) {
        std::string_view const existing(*entry);
        auto const name = existing.substr(0, existing.find('=') + 1);
        bool const replaced =
            std::ranges::any_of(command.environment, [&](auto const& one) { return one.starts_with(name); });
        bool const secret = !with_login && holds_login(name.substr(0, name.size() - 1));
        if (!replaced && !secret && (hidden.empty() || !existing.starts_with(hidden))) {
            merged.emplace_back(existing);
        }
    }
    merged.insert(merged.end(), command.environment.begin(), command.environment.end());
    return merged;
}

std::vector<char*> pointers(std::vector<std::string>& strings)
{
    std::vector<char*> result;
    result.reserve(strings.size() + 1);
    for (auto& string : strings) {
        result.push_back(string.data());
    }
    result.push_back(nullptr);
    return result;
}

} // namespace

int exec_error(std::string const& program)
{
    std::vector<std::string> places{program};
    if (program.find('/') == std::string::npos) {
        places.clear();
        std::istringstream folders(environment("PATH").value_or("/bin:/usr/bin")); // execvp's own default
        for (std::string folder; std::getline(folders, folder, ':');) {
            places.push_back((folder.empty() ? "." : folder) + "/" + program);
        }
    }
    int reason = ENOENT;
    for (auto const& place : places) {
        if (program.empty() || ::access(place.c_str(), X_OK) != 0) {
            reason = errno == EACCES ? EACCES : reason;
        } else if (std::filesystem::is_directory(place)) {
            reason = EACCES; // as execve says
        } else {
            return 0;
        }
    }
    return reason;
}

Spawn::Spawn(short flags)
{
    posix_spawn_file_actions_init(&m_actions);
    posix_spawnattr_init(&m_attributes);
    sigset_t none;
    sigemptyset(&none);
    sigset_t defaults;
    sigemptyset(&defaults);
    sigaddset(&defaults, SIGPIPE);
    posix_spawnattr_setsigmask(&m_attributes, &none);
    posix_spawnattr_setsigdefault(&m_attributes, &defaults);
    posix_spawnattr_setflags(&m_attributes, static_cast<short>(flags | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF));
}

Spawn::~Spawn()
{
    posix_spawn_file_actions_destroy(&m_actions);
    posix_spawnattr_destroy(&m_attributes);
}

pid_t Spawn::start(Command const& command)
{
    if (!command.folder.empty()) {
        posix_spawn_file_actions_addchdir_np(&m_actions, command.folder.c_str());
    }
    auto arguments = command.argv;
    auto variables = environment_of(command);
    pid_t pid = 0;
    // Under qemu-user, posix_spawnp() does not report a failed exec: the child just exits with 127.
    auto const& program = command.argv.at(0);
    int error = command.folder.empty() || program.starts_with('/') ? exec_error(program) : 0;
    if (error == 0) {
        error = ::posix_spawnp(&pid, program.c_str(), &m_actions, &m_attributes, pointers(arguments).data(),
                               pointers(variables).data());
    }
    if (error != 0) {
        fail(ExitCode::unavailable, "cannot run {}: {}", program, std::generic_category().message(error));
    }
    return pid;
}

} // namespace rmqha::base
