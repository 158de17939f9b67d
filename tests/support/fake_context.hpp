#pragma once

#include "cmd/cli/command.hpp"

#include "base/stop.hpp"
#include "support/manual_clock.hpp"

#include <stdexcept>
#include <utility>
#include <vector>

namespace rmqha::test {

/// A command's world with these nodes. It says only what is wrong, and no time passes there.
class FakeContext : public cmd::Context {
public:
    explicit FakeContext(std::vector<config::Node> nodes, session::Network& connections = session::system_network())
        : Context(m_console, m_stop, m_clock, connections)
    {
        m_settings.nodes = std::move(nodes);
        m_clock.advance(std::chrono::hours(1)); // no real wait meets a deadline made from it
    }

    config::Settings const& settings() override { return m_settings; }
    config::Configuration& configuration() override { throw std::logic_error("not for this test"); }
    base::Credentials const& credentials() override { return m_credentials; }
    output::Format format() const override { return output::Format::table; }
    bool dry_run() const override { return false; }
    cmd::Confirmation& confirmation() override { return m_confirmation; }
    base::TimePoint deadline(base::milliseconds default_time) override
    {
        auto const time = given_deadline.value_or(default_time);
        return time == base::milliseconds::max() ? base::k_never : m_clock.now() + time;
    }

    std::optional<base::milliseconds> given_deadline; ///< --deadline

private:
    output::Console m_console{output::Console::Options{.quiet = true}};
    base::Stop m_stop;
    ManualClock m_clock;
    config::Settings m_settings;
    base::Credentials m_credentials;
    cmd::Confirmation m_confirmation{[](std::string const& /*question*/) { return true; }, false, {}};
};

} // namespace rmqha::test
