#pragma once

#include "base/secrets.hpp"
#include "setup/form.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

/// The words KIND and KEY=VALUE of a command line.
namespace rmqha::setup {

/// A kind of the set-up files, or a part of one that has a name of its own.
struct NamedKind {
    std::string_view word; ///< singular
    Kind kind;
    std::string_view component{}; ///< of a parameter
    bool is_limits = false;       ///< the limits of a vhost
};

std::span<NamedKind const> named_kinds();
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

/// The keys that can be assigned, each with its meaning. Of parameters and arguments, only the usual ones.
std::vector<std::pair<std::string, std::string>> assignable_keys(NamedKind const& kind);

/// The member that NAME stands for.
std::string name_key(Kind kind);
/// Whether its value is a table of names and values.
bool is_table(Member const& member);

/// The text as a value of its member's type.
nlohmann::json assigned_value(Assignment const& given);
/// Of a value that was given on the command line itself.
base::Secrecy secrecy_in(Assignment const& given);

} // namespace rmqha::setup
