#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace rmqha::logs {

/// The names that clients have given their open connections. The broker logs a name when the client connects, and
/// leaves it out of channel errors. Keeps at most 20,000. Not thread-safe.
class ConnectionNames {
public:
    /// `head` is the first line of a message, here and below.
    void update(std::string_view head);
    /// Of the connection that the message is about; empty if it has none, or that is not known.
    std::string find(std::string_view head) const;

private:
    std::map<std::string, std::string, std::less<>> m_names; ///< by the client's address and port
};

} // namespace rmqha::logs
