#pragma once

#include "logs/prefix.hpp"
#include "logs/stamp.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace rmqha::logs {

/// A line as others pass it on, with what they put before it: whose it is, and when it was written.
struct Wrapped {
    // What stood there, in this order.
    static constexpr unsigned k_pod = 1;     ///< "[pod/mq-0/rabbitmq] ", of kubectl logs --prefix
    static constexpr unsigned k_service = 2; ///< "mq-1  | ", of docker compose logs
    static constexpr unsigned k_stamp =
        4; ///< "2026-01-31T12:00:00.1Z ", of --timestamps; and "stdout F " of containerd
    static constexpr unsigned k_syslog = 8; ///< "Jan 31 12:00:00 mq1 rabbitmq-server[4711]: ", of journalctl and syslog

    unsigned layers = 0;
    std::string_view source;  ///< the host, pod or service; empty: not told
    std::string_view program; ///< of syslog: "rabbitmq-server"
    std::string_view stamp;   ///< when it was written; empty: not told
    std::optional<Level> level;
    std::string_view text; ///< the line itself
};

/// Takes off what stands before a line, no other layers than `allowed`. What a node itself begins its lines with stays.
/// Pure.
Wrapped unwrap(std::string_view line, unsigned allowed = ~0U);

/// A line as it would be in a log file: without the colours that nodes, and docker compose, write to terminals.
std::string_view without_colours(std::string_view line);

/// Without the "  Starting broker..." that a node writes to its output, where its next line follows in the same one.
std::string_view without_notice(std::string_view line);

/// Syslog's "Jan 31 12:00:00" in the form that parse_stamp reads. The year is the latest that is not after `now`.
/// Other stamps as they are. Pure.
std::string full_stamp(std::string_view stamp, Time now);

} // namespace rmqha::logs
