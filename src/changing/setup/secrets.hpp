#pragma once

#include "base/secrets.hpp"
#include "setup/object.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace rmqha::setup {

/// Marks the secrets in the entry of a parameter. Returns the greatest secrecy among them.
base::Secrecy mark_secrets(nlohmann::json entry, Secrets& secrets);

/// A field's JSON text as it may be shown.
std::string masked_value(std::string const& json, Secrets const& secrets);

/// The differences between two objects as they may be shown. What a secret replaces is secret too.
std::vector<FieldChange> masked_differences(Object const& before, Object const& after);

/// A message that may quote secrets, such as a broker's refusal, as it may be shown.
std::string masked_text(std::string text, Secrets const& secrets);

} // namespace rmqha::setup
