#pragma once

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <string>
#include <string_view>
#include <vector>

/// What counts as a secret, for everything that rmqha prints or exports. All pure.
namespace rmqha::base {

/// What is shown in place of a secret.
inline constexpr char const* k_mask = "***";

enum class Secrecy {
    none,
    possible, ///< "license_key", an unknown query parameter: masked where it stands, but it may be an ordinary word
    certain,  ///< "api_key", "default_pass": also masked where it is quoted
    password, ///< the same, and refused on a command line
};

/// By the name of a setting, a JSON member or a header.
Secrecy secrecy_of(std::string_view name);

/// A secret within a text, as offsets.
struct SecretSpan {
    std::size_t begin = 0;
    std::size_t end = 0;
    Secrecy secrecy = Secrecy::certain;
};

/// In the URLs of any text, in their order: passwords, and every value of a query that is not known to be harmless.
/// Where a password is not percent-encoded and its end is in doubt, the span is too long rather than too short.
std::vector<SecretSpan> secrets_in_urls(std::string_view text);
bool has_url_password(std::string_view text);

/// The text with what `replace` returns in place of each of secrets_in_urls().
std::string replace_url_secrets(std::string_view text,
                                std::function<std::string(std::string const&, Secrecy)> const& replace);
/// The same with k_mask.
std::string without_secrets(std::string_view text);
/// The same of what was given as one URL, and may lack its scheme.
std::string masked_url(std::string_view url);

/// A command that prints a secret may hold it in its arguments: "vault ***".
std::string masked_command(std::string_view command);

/// Visits each string in `value` with the secrecy that the names above it give it, and each number that is certainly
/// a secret. The name of a parameter counts for its "value".
void for_each_text(nlohmann::json& value, std::function<void(nlohmann::json&, Secrecy)> const& visit,
                   Secrecy inherited = Secrecy::none);

} // namespace rmqha::base
