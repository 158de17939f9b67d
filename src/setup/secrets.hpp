#pragma once

#include "setup/object.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <string>
#include <string_view>

namespace rmqha::setup {

/// What is shown in place of a secret.
inline constexpr char const* k_mask = "***";

/// Whether a member or a query parameter of this name holds a secret.
bool is_secret_name(std::string_view name);

/// The URI with what `replace` returns in place of each password: that of the login, and those in the query. Text that
/// is no URI stays as it is.
std::string replace_passwords(std::string const& uri, std::function<std::string(std::string const&)> const& replace);

/// Marks the secrets in a parameter's value: passwords in URIs, and members that are named like one.
void mark_secrets(nlohmann::json const& value, Secrets& secrets);

/// A field's JSON text as it may be shown.
std::string masked_value(std::string const& json, Secrets const& secrets);

/// The differences between two objects as they may be shown. What a secret replaces is secret too.
std::vector<FieldChange> masked_differences(Object const& before, Object const& after);

/// A message that may quote secrets, such as a broker's refusal, as it may be shown.
std::string masked_text(std::string text, Secrets const& secrets);

} // namespace rmqha::setup
