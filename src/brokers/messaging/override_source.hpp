#pragma once

#include "messaging/source.hpp"
#include "messaging/template.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace rmqha::messaging {

/// What the command line says of messages that come with values of their own.
struct Overrides {
    std::optional<std::string> exchange{};
    std::optional<KeyTemplate> key{};
    amqp::Properties properties{}; ///< those that are set
};

/// Puts them into each message. A new exchange or key also removes the headers CC and BCC, which would still route
/// copies to the old destination. Throws base::Error(data) for a body that makes no key.
std::unique_ptr<Source> make_overriding_source(std::unique_ptr<Source> source, Overrides overrides);

/// Leaves the messages as they are, and calls `report` once for each part in which one differs: "exchange",
/// "routing-key", "header", "content-type", ...
std::unique_ptr<Source> make_comparing_source(std::unique_ptr<Source> source, Overrides overrides,
                                              std::function<void(std::string const& part)> report);

} // namespace rmqha::messaging
