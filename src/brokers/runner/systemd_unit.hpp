#pragma once

#include "runner/supervision.hpp"

#include <map>
#include <string>
#include <vector>

/// What `systemctl show` prints of a unit. All of it is pure.
namespace rmqha::runner {

using UnitProperties = std::multimap<std::string, std::string>;

/// The command that prints what supervision_of() reads, and MainPID.
std::vector<std::string> unit_status_command(std::string const& unit);

/// Throws Error(unavailable) if a login script has written into the output: it would be in all that is read there.
UnitProperties unit_properties_in(std::string const& output, std::string const& node);
/// Empty if it has none.
std::string property_of(UnitProperties const& properties, std::string const& name);

/// Nothing if there is no such unit.
std::optional<Supervision> supervision_of(UnitProperties const& properties, std::string const& unit);

/// Prints systemd's last messages about the unit, the newest first.
std::vector<std::string> unit_messages_command(std::string const& unit);
/// Supervision::refusal, by these.
std::string refusal_in(std::string const& messages);

/// From systemd 256 on, a unit without a limit reports the host's memory as one. `meminfo` begins with MemTotal. Pure.
void drop_limit_of_host(Supervision& supervision, std::string const& meminfo);

} // namespace rmqha::runner
