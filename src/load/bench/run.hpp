#pragma once

#include "bench/closing_count.hpp"
#include "bench/load.hpp"
#include "bench/part.hpp"
#include "bench/result.hpp"
#include "client/connector.hpp"

#include <functional>
#include <optional>
#include <string>

namespace rmqha::bench {

/// What a run connects with, and whom it tells.
struct RunWorld {
    config::Settings const& settings;
    client::Dial dial;
    base::Clock& clock;
    base::Stop& stop;                         ///< ends the run early: what there is by then is its result
    base::TimePoint deadline = base::k_never; ///< does so, too
    std::function<void(std::string const&)> note = [](auto const&) {}; ///< what happens to connections; from any thread
    /// Told about a second after each interval has begun, and of every one, the warm-up aside.
    std::function<void(Interval const&)> interval = [](auto const&) {};
    /// Told what it is waiting for: connections, the last confirms, the rest of the messages.
    std::function<void(std::string const&)> phase = [](auto const&) {};
    /// Called once when publishing has ended; what comes after it begins when this returns.
    std::function<void()> published = [] {};
    /// Messages ready in a queue; nothing when no node can tell.
    std::function<std::optional<std::uint64_t>(std::string const& queue)> depth;
    /// Asked when fewer are ready than a queue should hold; may take seconds.
    std::function<QueueContents(std::string const& queue)> contents;
    /// How long before something is to happen everywhere at once the parts have to know.
    base::Duration notice{};
};

/// Runs a load: connects, publishes and consumes, and goes on consuming until it knows where every message is. What the
/// load was, and the brokers, is left for the caller to fill in. Throws base::Error when a connection cannot be had at
/// the beginning, or never again; Interrupted when stopped before anything was published.
Result run(Load const& load, RunWorld const& world);
/// The same with parts that are there already, together all of the load. It ends early when one is lost: then the
/// result is about the time until that.
Result run(Load const& load, RunWorld const& world, Parts parts);

} // namespace rmqha::bench
