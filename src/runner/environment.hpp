#pragma once

#include <map>
#include <optional>
#include <string>

namespace rmqha::runner {

/// The variables with which a node starts: those of its unit, then those of rabbitmq-env.conf. That is a shell script,
/// which is read and never run: RabbitMQ's user can often write to it. Pure.
class Environment {
public:
    /// "A=1 \"B=2 3\"", as `systemctl show` prints them.
    void add_assignments(std::string const& text);
    void add_script(std::string const& text);

    /// Of RABBITMQ_NAME, or else NAME; empty if neither is set. Nothing: only running the script would tell.
    std::optional<std::string> value_of(std::string const& name) const;

private:
    std::optional<std::string> expanded(std::string_view text) const;

    std::map<std::string, std::optional<std::string>, std::less<>> m_values;
    bool m_includes = false; ///< another script, which may set anything
};

} // namespace rmqha::runner
