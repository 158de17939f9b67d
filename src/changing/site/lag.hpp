#pragma once

#include "base/clock.hpp"

#include <optional>
#include <string>

namespace rmqha::site {

class Site;

/// How long the oldest message of a buffer has waited.
struct Lag {
    base::Duration time{};
    bool is_minimum = false; ///< it is older than the broker's samples
};

/// From the broker's samples of a queue's length and acknowledgements, which are 5 s apart: the oldest message came
/// when their sum first exceeded what has been acknowledged by now. Nothing if they show no waiting message. Pure.
std::optional<Lag> lag_in(std::string const& queue_json);

/// Throws Error if the site does not answer.
std::optional<Lag> get_lag(Site& site, std::string const& vhost, std::string const& buffer);

} // namespace rmqha::site
