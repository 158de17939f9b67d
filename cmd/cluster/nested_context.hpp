#pragma once

#include "cmd/cli/command.hpp"

namespace rmqha::cmd {

/// The same command; a subclass replaces what differs. `outer` must outlive it.
class NestedContext : public Context {
public:
    explicit NestedContext(Context& outer) : Context(outer.console, outer.stop, outer.clock), m_outer(outer) {}

    config::Settings const& settings() override { return m_outer.settings(); }
    config::Configuration& configuration() override { return m_outer.configuration(); }
    base::Credentials const& credentials() override { return m_outer.credentials(); }
    output::Format format() const override { return m_outer.format(); }
    bool dry_run() const override { return m_outer.dry_run(); }
    Confirmation& confirmation() override { return m_outer.confirmation(); }
    bool is_typed(std::string const& option) const override { return m_outer.is_typed(option); }
    base::TimePoint deadline(base::milliseconds default_time) override { return m_outer.deadline(default_time); }

private:
    Context& m_outer;
};

} // namespace rmqha::cmd
