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

/// KEY=VALUE, taken apart.
struct Assignment {
    Member const* member;
    std::string item; ///< within a member that is a table
    std::string text; ///< of KEY=@FILE, what the file holds
    bool from_file = false;

    std::string key() const { return item.empty() ? std::string(member->name) : item; }
};

/// Reads the files that values name as @FILE, each once. Throws Error(usage) for an unknown key, and for a password or
/// a URI with one; Error(data) for a file that is missing or empty.
std::vector<Assignment> parse_assignments(NamedKind const& kind, std::vector<std::string> const& words);

struct Selector {
    NamedKind kind;
    std::optional<std::string> vhost{}; ///< nothing: any
    std::optional<std::string> name{};
    std::vector<Assignment> assignments{};
};

/// The object as an entry of a set-up file, without passwords.
nlohmann::ordered_json shown_entry(Object const& object);

/// The objects of this kind, vhost and name whose fields have the assigned values.
std::vector<Object const*> select(Selector const& selector, std::vector<Object> const& objects);

/// The one object that is meant. Throws Error(no) if there is none, and Error(usage) if there are several.
Object const& select_one(Selector const& selector, Desired const& actual);

/// The object with the assigned values, and its other fields as they are in `actual`. Throws Error(usage) for
/// an empty value without a meaning, and for what is no object of its own.
Wanted assigned(Selector const& selector, Desired const& actual);

/// Warnings of what the broker accepts, but is probably a typo. Pure.
std::vector<std::string> doubts_about(Selector const& selector, Object const& object, Desired const& actual);

} // namespace rmqha::setup
