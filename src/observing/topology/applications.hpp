#pragma once

#include <span>
#include <string>
#include <string_view>

namespace rmqha::topology {

class Model;

/// What rmqha knows of a framework or protocol that applications use. Patterns are those of the shell, separated by
/// blanks. An empty field means that there is no such thing.
struct Application {
    /// The headers in which its error queues name where a message has failed.
    struct OriginHeaders {
        std::string_view queue{};
        std::string_view address{}; ///< a URI that ends with the queue
        std::string_view exchange{};
        std::string_view routing_key{};
    };

    std::string_view name;
    // How it is recognised.
    std::string_view queues{};        ///< patterns
    std::string_view exchanges{};     ///< patterns, of those that its queues are bound to
    std::string_view companion{};     ///< an exchange; beside it, queues that are bound by their own name are its too
    std::string_view clients{};       ///< patterns of the product, client_api or name of its connections
    std::string_view consumer_tags{}; ///< patterns
    // How it behaves.
    /// A header of those messages that its consumers publish again, to the exchange and key that they came with.
    std::string_view republished{};
    bool sets_global_prefetch = false;
    /// Its consumers hold scheduled work unacknowledged, and raise their prefetch for it, so that nothing else waits.
    bool holds_scheduled_work = false;
    std::string_view scheduled_queues{}; ///< patterns of the queues that it keeps for such work
    std::string_view for_quorum{};       ///< what it needs for quorum queues, in full sentences
    /// If it publishes through the default exchange although it binds its queues: the setting that changes that. A
    /// format with the exchange and the routing key.
    std::string_view for_named_exchange{};
    OriginHeaders origin{};

    bool has_queue(std::string const& queue) const;
};

std::span<Application const> applications();
Application const& mqtt();

/// Null if it is none of them.
Application const* application_of(Model const& model, std::string const& queue);
struct ClientMarks {
    std::string product{};
    std::string name{}; ///< of its connection
    std::string consumer_tag{};
    std::string client_api{}; ///< a client property of .NET frameworks
};
Application const* application_of(ClientMarks const& client);

/// See Application::scheduled_queues.
bool keeps_scheduled_work(std::string const& queue);

/// Whether consumers publish a message with this header again: see Application::republished.
bool marks_republishing(std::string_view header);

} // namespace rmqha::topology
