#pragma once

#include <nlohmann/json_fwd.hpp>

#include <compare>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::setup {

/// What a cluster is set up with, policies aside. Each kind only needs those before it.
enum class Kind {
    vhost,
    user,
    permission,
    parameter,
    global_parameter,
    exchange,
    topic_permission, ///< RabbitMQ 4 wants its exchange first, and deletes it with that
    queue,
    binding
};

/// Values as JSON text: see canonical().
using Fields = std::map<std::string, std::string, std::less<>>;

/// What identifies an object.
struct Identity {
    Kind kind = Kind::vhost;
    std::string vhost{};              ///< empty for users and global parameters; of a vhost its own name
    std::vector<std::string> names{}; ///< the members that identify it there, in the order of its form

    auto operator<=>(Identity const&) const = default;
};

/// Strings that must not be shown, each with what is shown instead. They are marked where they are read.
using Secrets = std::map<std::string, std::string, std::less<>>;

struct Object {
    Identity id{};
    Fields fields{};
    Secrets secrets{};
    std::string new_password{}; ///< of a user: sent in place of its password_hash, which then only shows the change
};

/// In a list that is sorted by identity; null when it is not there.
Object const* find_object(std::vector<Object> const& objects, Identity const& id);
Object* find_object(std::vector<Object>& objects, Identity const& id);

/// A field's JSON text, and the string that it stands for; empty when there is no such field.
std::string const& field_of(Object const& object, std::string_view name);
std::string text_of(Object const& object, std::string_view name);

/// Exchanges, queues and bindings.
bool is_routing(Kind kind);
/// Whether it is a binding with arguments.
bool has_arguments(Identity const& id);

/// "queue "orders" in vhost "/"".
std::string title_of(Identity const& id);

/// JSON text without blanks, with the members of objects sorted.
std::string canonical(nlohmann::json const& value);

/// One difference: JSON texts, empty where there is no such field.
struct FieldChange {
    std::string name; ///< "durable", "arguments.x-max-length"
    std::string before;
    std::string after;
};

/// What the fields of `after` differ in; those that it does not have are left as they are. Of objects within them each
/// member by itself. Not there, empty and false are the same, and so are 2 and 2.0.
std::vector<FieldChange> differences(Fields const& before, Fields const& after);

} // namespace rmqha::setup
