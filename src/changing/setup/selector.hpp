#pragma once

#include "setup/assignment.hpp"
#include "setup/setup.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

/// Single objects as a command line names them: KIND NAME KEY=VALUE...
namespace rmqha::setup {

struct Selector {
    NamedKind kind;
    std::optional<std::string> vhost{}; ///< nothing: any
    std::optional<std::string> name{};
    std::vector<Assignment> assignments{};
};

/// Throws Error(usage) for KEY=VALUE in place of the name, for a key with two values, and for a value that is nearly
/// JSON.
void check_selector(Selector const& selector);
/// For a deletion. Throws Error(usage) for a field that does not identify the object: it may be what is meant to go.
void require_identifying(Selector const& selector);

/// The object as an entry of a set-up file, without passwords.
nlohmann::ordered_json shown_entry(Object const& object);
/// The keys that it can have, in its order.
std::vector<std::string> shown_keys(Kind kind);

/// The objects of this kind, vhost and name whose fields have the assigned values.
std::vector<Object const*> select(Selector const& selector, std::vector<Object> const& objects);

/// The one object that is meant. Throws Error(no) if there is none, and Error(usage) if there are several.
Object const& select_one(Selector const& selector, Desired const& actual);

/// The object with the assigned values, and its other fields as they are in `actual`. Throws Error(usage) for
/// an empty value without a meaning, and for what is no object of its own.
Wanted assigned(Selector const& selector, Desired const& actual);

/// Warnings of side effects that the user may not expect. Pure.
std::vector<std::string> doubts_about(Selector const& selector, Object const& object, Desired const& actual);
/// The same of an object in files.
std::vector<std::string> doubts_about(Object const& object, Desired const& actual);

/// Full permissions for a user in a vhost, as the management UI gives them to whoever creates it.
Wanted creator_permission(std::string const& vhost, std::string const& user);

} // namespace rmqha::setup
