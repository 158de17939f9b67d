#pragma once

#include "base/advice.hpp"
#include "logs/reader.hpp"
#include "logs/repeats.hpp"

#include <chrono>
#include <string>
#include <vector>

/// What the last minutes of the logs say of clients. No counter shows a channel that the broker has closed.
namespace rmqha::logs {

inline constexpr std::chrono::minutes k_recent_time{5};
inline constexpr std::uint64_t k_recent_bytes = 1U << 20U; ///< of each log, from its end

/// Like errors of the clients of one vhost.
struct ClientError {
    Repeat repeat;
    std::string vhost{}; ///< empty: the log does not say
    std::string queue{}; ///< the one that it names, if any
    base::Advice remedy{};
    bool may_be_intended = false; ///< healthy clients cause it, too
    bool goes_on = false;         ///< it has come again and again, and is not overdue

    bool is_login() const { return repeat.kind == Kind::login_refused; }
    bool is_trouble() const { return goes_on && !may_be_intended; }
};

/// `"TEXT" (12 times, last 3s ago; user "shop" on 10.0.0.5)`
std::string text_of(ClientError const& error, Time now);

struct RecentLogs {
    Time time{};
    std::vector<ClientError> errors{}; ///< troubles first, then the most frequent
    std::vector<std::string> unread{}; ///< why, for each log that could not be read
    bool is_partial = false;           ///< what was read of a log begins less than k_recent_time ago
};

/// Throws Interrupted.
RecentLogs read_recent(std::vector<LogInput> const& inputs, Time now, LogReader::Patience patience);

} // namespace rmqha::logs
