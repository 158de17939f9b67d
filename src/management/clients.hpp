#pragma once

#include "management/answer.hpp"

#include <string>
#include <vector>

/// What clients do to a broker. Read as answer.hpp has it.
namespace rmqha::management {

struct ConnectionUse {
    std::string user;
    std::string host;       ///< the client's address
    std::string given_name; ///< as the client calls it
    std::uint64_t channels = 0;
    base::Told<std::uint64_t> opened; ///< milliseconds since 1970
    std::string name{};               ///< the broker's
};

struct ChannelUse {
    std::string user;
    std::string host;
    double redelivered = 0; ///< messages per second
    double unroutable = 0;
    std::string name{};
    std::string connection{};
    std::string given_name{};          ///< of that connection; the readers leave this and the next empty
    std::vector<std::string> queues{}; ///< that it consumes from
};

/// A problem of kind not_supported where the broker collects no statistics.
Answer<ClientTotals> read_client_totals(http::Result const& result);
Answer<std::vector<ConnectionUse>> read_connection_use(http::Result const& result);
Answer<std::vector<ChannelUse>> read_channel_use(http::Result const& result);

} // namespace rmqha::management
