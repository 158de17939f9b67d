#pragma once

#include "procedure/decision.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::membership {

struct HostFile {
    std::string node;
    std::string path;
    std::string text;
};

/// Commands that write the file at once or not at all. Only the owner of `cookie`, RabbitMQ's user, can read it. Pure.
std::vector<procedure::Command> write_commands(HostFile const& file, std::string const& cookie);

/// Nothing if there is no such file. Throws as Runner::read() does.
std::optional<std::string> read_host_file(runner::Runner& runner, std::string const& node, std::string const& path,
                                          base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::membership
