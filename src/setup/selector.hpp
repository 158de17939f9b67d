#pragma once

#include "setup/form.hpp"
#include "setup/setup.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

/// Single objects as a command line names them: KIND NAME KEY=VALUE...
namespace rmqha::setup {

/// A kind of the set-up files, or a part of one that has a name of its own.
struct NamedKind {
    std::string_view word; ///< singular
    Kind kind;
    std::string_view component{}; ///< of a parameter
    bool is_limits = false;       ///< the limits of a vhost
};

/// Singular or plural, in any letter case. Null if there is no such kind.
NamedKind const* find_kind(std::string word);
/// The same, but throws Error(usage).
NamedKind const& kind_named(std::string const& word);

struct Selector {
    NamedKind kind;
    std::optional<std::string> vhost{}; ///< nothing: any
    std::optional<std::string> name{};
    std::vector<std::string> assignments{}; ///< "KEY=VALUE"
};

/// The object as an entry of a set-up file, without passwords.
nlohmann::ordered_json shown_entry(Object const& object);

/// The objects of this kind, vhost and name whose fields have the assigned values. Throws Error(usage) for an unknown
/// key.
std::vector<Object const*> select(Selector const& selector, std::vector<Object> const& objects);

/// The one object that is meant. Throws Error(no) if there is none, and Error(usage) if there are several.
Object const& select_one(Selector const& selector, Desired const& actual);

/// The object with the assigned values, and its other fields as they are in `actual`. Reads the files that values name
/// as @FILE. Throws Error(usage) for a password, or a URI with one.
Wanted assigned(Selector const& selector, Desired const& actual);

/// Warnings of what the broker accepts, but is probably a typo. Pure.
std::vector<std::string> doubts_about(Object const& object, Desired const& actual);

} // namespace rmqha::setup
