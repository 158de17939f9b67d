#pragma once

#include "management/types.hpp"

#include <string>
#include <string_view>
#include <vector>

/// What happens to a message in a vhost: where it goes, and when it expires, is dropped, refused or dead-lettered.
namespace rmqha::topology {

/// Names with their values as compact JSON text: "x-max-length" -> "100".
using Arguments = management::PolicyDefinition;

struct Queue {
    std::string name;
    std::string type = "classic"; ///< "classic", "quorum", "stream", or that of a plugin
    bool durable = true;
    bool auto_delete = false;
    bool exclusive = false;
    Arguments arguments{};

    bool operator==(Queue const&) const = default;
};

struct Exchange {
    std::string name;
    std::string type = "direct";
    bool durable = true;
    bool auto_delete = false;
    bool internal = false;
    Arguments arguments{};

    bool operator==(Exchange const&) const = default;
};

inline constexpr std::string_view k_delayed_type = "x-delayed-message"; ///< see delayed.hpp
bool is_delayed(Exchange const& exchange);
/// The type by whose rules it routes: that of a delayed exchange is an argument.
std::string routing_type(Exchange const& exchange);

enum class Kind { queue, exchange, vhost };
std::string_view to_string(Kind kind);

/// By name. Only a difference can be about a whole vhost.
struct Object {
    Kind kind = Kind::queue;
    std::string name;

    auto operator<=>(Object const&) const = default;
};
/// `queue "orders"`.
std::string title_of(Object const& object);

/// The implicit bindings of the default exchange are not listed.
struct Binding {
    std::string source;
    Object destination;
    std::string routing_key{};
    Arguments arguments{};
    std::string properties_key{}; ///< its name in the management API; empty for one that does not exist yet
};

/// One vhost as it is, or as it would be after a change. The default exchange and the amq.* exchanges may be left out.
struct Topology {
    std::string version; ///< of the broker; an unreadable one counts as the newest
    std::string vhost;
    std::vector<Queue> queues{};
    std::vector<Exchange> exchanges{};
    std::vector<Binding> bindings{};
    std::vector<management::Policy> policies{}; ///< of both kinds; those of other vhosts are ignored
};

/// Removes a queue or an exchange as the broker does: with its bindings, and with the auto-delete exchanges that lose
/// their last binding by that. Linear in the size of the topology, however many objects there are.
void remove(Topology& topology, std::vector<Object> const& objects);

/// Who manages a queue, if it is not the operator or an ordinary application.
enum class Owner {
    nobody,
    connection, ///< exclusive, or named by the broker
    mqtt,
    stomp,
    federation,
};
Owner owner_of(Queue const& queue);
/// "the MQTT plugin"; empty for nobody.
std::string_view to_string(Owner owner);

/// The string that this JSON text stands for; empty if it is no string.
std::string string_in(std::string const& json);
/// The JSON text of a string.
std::string json_of(std::string const& text);

} // namespace rmqha::topology
