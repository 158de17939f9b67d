#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::runner {

/// The variables with which a node starts: those of its unit, then those of rabbitmq-env.conf. That is a shell script,
/// of which plain assignments are understood. Pure.
class Environment {
public:
    /// "A=1 \"B=2 3\"", as `systemctl show` prints them.
    void add_assignments(std::string const& text);
    void add_script(std::string const& text);

    /// Of RABBITMQ_NAME, or else NAME; empty if neither is set. Nothing: only running the script would tell.
    std::optional<std::string> value_of(std::string const& name) const;

    /// A script that runs `file` with these variables, and prints assignments of `names`. It fails if `file` uses a
    /// variable that is not set: RabbitMQ may set that one.
    std::string script_to_run(std::string const& file, std::vector<std::string> const& names) const;

private:
    std::optional<std::string> expanded(std::string_view text) const;

    std::map<std::string, std::optional<std::string>, std::less<>> m_values;
    bool m_includes = false; ///< another script, which may set anything
};

} // namespace rmqha::runner
