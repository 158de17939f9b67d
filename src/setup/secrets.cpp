#include "setup/secrets.hpp"

#include "base/json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>

namespace rmqha::setup {
namespace {

using nlohmann::json;

std::string without_passwords(std::string const& uri)
{
    return replace_passwords(uri, [](std::string const& /*password*/) { return k_mask; });
}

/// Where the login of a URI ends whose authority begins at `begin`; npos without one. A password that should have been
/// percent-encoded may hold any character, so an "@" behind the authority counts too, unless a query came first.
std::size_t end_of_login(std::string const& uri, std::size_t begin)
{
    auto const first = uri.find('@', begin);
    auto const query = uri.find('?', begin);
    if (first == std::string::npos ||
        (query < first && uri.find('=', query) < first &&
         uri.find_first_not_of("0123456789", uri.find(':', begin) + 1) >= uri.find_first_of("/?", begin))) {
        return std::string::npos;
    }
    return uri.rfind('@', uri.find('?', first));
}

void replace_strings(json& value, std::function<std::string(std::string const&)> const& replace)
{
    if (value.is_string()) {
        value = replace(value.get<std::string>());
    } else if (value.is_structured()) {
        for (auto& item : value) {
            replace_strings(item, replace);
        }
    }
}

std::string with_strings(std::string const& text, std::function<std::string(std::string const&)> const& replace)
{
    if (text.empty()) {
        return text;
    }
    auto value = base::required_json<json>(text);
    replace_strings(value, replace);
    return canonical(value);
}

} // namespace

bool is_secret_name(std::string_view name)
{
    std::string lower(name);
    std::ranges::transform(lower, lower.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    return lower.ends_with("password") || lower.ends_with("passphrase") || lower.ends_with("secret") ||
           lower.ends_with("token");
}

std::string replace_passwords(std::string const& uri, std::function<std::string(std::string const&)> const& replace)
{
    constexpr std::string_view k_separator = "://";
    auto const scheme = uri.find(k_separator);
    if (scheme == std::string::npos) {
        return uri;
    }
    std::string result;
    std::size_t done = 0;
    auto const replace_part = [&](std::size_t from, std::size_t to) {
        if (from < to) {
            result += uri.substr(done, from - done) + replace(uri.substr(from, to - from));
            done = to;
        }
    };
    auto const begin = scheme + k_separator.size();
    auto const login = end_of_login(uri, begin);
    if (auto const colon = uri.find(':', begin); login != std::string::npos && colon < login) {
        replace_part(colon + 1, login);
    }
    for (auto at = uri.find('?', std::max(done, begin)); at < uri.size();) {
        auto const end = std::min(uri.find('&', at + 1), uri.size());
        if (auto const sign = uri.find('=', at); sign < end && is_secret_name(uri.substr(at + 1, sign - at - 1))) {
            replace_part(sign + 1, end);
        }
        at = end;
    }
    return result + uri.substr(done);
}

void mark_secrets(json const& value, Secrets& secrets)
{
    if (value.is_string()) {
        auto const& text = value.get_ref<std::string const&>();
        auto const shown = replace_passwords(text, [&secrets](std::string const& password) {
            secrets[password] = k_mask;
            return k_mask;
        });
        if (shown != text) {
            auto& marked = secrets.try_emplace(text, text).first->second; // a variable may be masked in it already
            marked = without_passwords(marked);
        }
    } else if (value.is_structured()) {
        for (auto const& [name, item] : value.items()) {
            mark_secrets(item, secrets);
            if (item.is_string() && !item.get_ref<std::string const&>().empty() && is_secret_name(name)) {
                secrets[item.get<std::string>()] = k_mask;
            }
        }
    }
}

std::string masked_value(std::string const& json, Secrets const& secrets)
{
    return secrets.empty() ? json : with_strings(json, [&secrets](std::string const& text) {
        auto const found = secrets.find(text);
        return found == secrets.end() ? text : found->second;
    });
}

std::vector<FieldChange> masked_differences(Object const& before, Object const& after)
{
    auto fields = differences(before.fields, after.fields);
    if (before.secrets.empty() && after.secrets.empty()) {
        return fields;
    }
    for (auto& field : fields) {
        auto const mask = [](std::string const& own, Object const& object, std::string const& other,
                             Object const& opposite) {
            auto const shown = masked_value(other, opposite.secrets);
            bool const replaces_secret = shown != other && shown != with_strings(other, without_passwords);
            return replaces_secret && !own.empty() ? canonical(k_mask) : masked_value(own, object.secrets);
        };
        field = {field.name, mask(field.before, before, field.after, after),
                 mask(field.after, after, field.before, before)};
    }
    return fields;
}

std::string masked_text(std::string text, Secrets const& secrets)
{
    std::vector<std::pair<std::string, std::string>> spellings;
    for (auto const& [secret, shown] : secrets) {
        auto const quoted = canonical(secret);
        spellings.emplace_back(secret, shown);
        spellings.emplace_back(quoted.substr(1, quoted.size() - 2), shown);
    }
    std::ranges::sort(spellings, std::greater(), [](auto const& one) { return one.first.size(); });
    for (auto const& [secret, shown] : spellings) {
        for (auto at = text.find(secret); !secret.empty() && at != std::string::npos;
             at = text.find(secret, at + shown.size())) {
            text.replace(at, secret.size(), shown);
        }
    }
    return text;
}

} // namespace rmqha::setup
