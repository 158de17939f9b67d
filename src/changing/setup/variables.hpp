#pragma once

#include "setup/object.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <string>

namespace rmqha::setup {

struct Variable {
    std::string value;
    bool secret = false;
};
/// What stands for ${name} in the values of a file.
using Variables = std::map<std::string, Variable, std::less<>>;

/// Stands for null, which TOML cannot write.
inline constexpr char const* k_null_variable = "${:null}";

/// Puts variables into all strings of `value`, keys aside. "${name:number}" alone in its quotes becomes a number,
/// "$${" a plain "${". In the login, vhost or query of an AMQP URI a value is percent-encoded, unless it is valid there
/// as it is. Returns what secret variables went into. Throws Error(data), beginning with `place`, for a variable that
/// is not given, or is no number.
Secrets fill_in(nlohmann::json& value, Variables const& variables, std::string const& place);

/// Text that fill_in() turns into this one.
std::string without_variables(std::string text);

} // namespace rmqha::setup
