#pragma once

// Internal to src/tunnel.

#include "base/child.hpp"

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::tunnel {

/// A program that forwards connections, such as ssh. It is started when it is needed, and again after it has ended:
/// after a growing pause if it never opened. It ends with this process, even if that is killed. Thread-safe.
class Forwarder {
public:
    struct Program {
        /// Gets a path in a private directory, where the program may listen.
        std::function<std::vector<std::string>(std::string const& socket)> argv;
        /// Where it listens, from that path or its output; nothing until it does.
        std::function<std::optional<std::string>(std::string const& socket, std::string const& output)> address;
        base::Duration longest_pause;
    };

    struct State {
        std::optional<std::string> address{}; ///< nothing: it is not open
        bool running = false;
        base::TimePoint opened{};
        std::string errors{};       ///< of the running program, since clear_errors()
        base::TimePoint last_end{}; ///< when the last one was seen to have ended
        std::string last_errors{};  ///< what that one wrote
    };

    explicit Forwarder(Program program) : m_program(std::move(program)) {}
    Forwarder(Forwarder const&) = delete;
    Forwarder& operator=(Forwarder const&) = delete;
    ~Forwarder();

    /// Unless it runs, or its pause lasts.
    void start();
    /// Starts it, and waits until it is open, has ended, or the deadline has come. Throws Interrupted.
    State open(base::TimePoint deadline, base::Stop const& stop);
    State state();
    void clear_errors();
    /// Ends the program if it is the one that was open at `time`.
    void close(base::TimePoint time);

private:
    void update();
    void launch();
    void end();

    Program const m_program;
    std::mutex m_mutex;
    std::unique_ptr<base::Child> m_child;
    std::string m_directory;
    State m_state;
    base::TimePoint m_started{};
    base::Duration m_pause{};
};

} // namespace rmqha::tunnel
