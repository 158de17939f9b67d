#include "cmd/cli/environment_files.hpp"

#include "cmd/cli/options.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/wait.hpp"
#include "health/findings.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <array>

namespace rmqha::cmd {
namespace {

using base::ExitCode;

/// Standard input to its end.
std::string read_standard_input(Context& context, base::TimePoint deadline)
{
    std::string text;
    std::array<char, 65536> part{};
    while (base::wait_readable(STDIN_FILENO, deadline, context.stop)) {
        auto const length = ::read(STDIN_FILENO, part.data(), part.size());
        if (length <= 0) {
            return text;
        }
        text.append(part.data(), static_cast<std::size_t>(length));
    }
    throw base::Error(ExitCode::timeout, "--environment -: standard input did not end in time",
                      "Allow more time with --deadline.");
}

} // namespace

void add_environment_option(Command command, std::vector<std::string>& paths)
{
    command.add_text("--environment", paths, "FILE",
                     "output of \"rabbitmqctl environment --formatter json\" from a node, - for standard input; repeat "
                     "for more nodes");
}

audit::Environment read_environment(Context& context, std::string const& path, base::TimePoint deadline)
{
    if (path == "-") {
        return audit::parse_environment(read_standard_input(context, deadline), "standard input");
    }
    auto const text = base::read_file(path, ExitCode::data);
    if (!text) {
        throw base::Error(ExitCode::data, fmt::format("--environment: no such file \"{}\"", path),
                          "Create it on a node with: " +
                              base::command("rabbitmqctl environment --formatter json > {}", path));
    }
    return audit::parse_environment(*text, path);
}

} // namespace rmqha::cmd
