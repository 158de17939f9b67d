#pragma once

#include "cmd/cli/command.hpp"

namespace rmqha::cmd {

/// What the program runs in. Tests replace the parts.
struct Environment {
    base::Stop& stop;
    base::Clock& clock = base::system_clock();
    session::Network& network = session::system_network();
    output::Console::Streams streams{};
    std::function<bool(std::string const& question)> confirm{}; ///< null: the user is asked on the terminal
};

/// Everything from the command line to the answer: --help and --version answer themselves, wrong usage and errors are
/// printed.
ExitStatus run_program(int argc, char** argv, Environment const& environment);

} // namespace rmqha::cmd
