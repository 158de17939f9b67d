#include "setup/secrets.hpp"

#include "base/json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::setup {
namespace {

using base::k_mask;
using base::Secrecy;
using nlohmann::json;

/// A string as it is, and a number as its digits.
std::string leaf_text(json const& leaf)
{
    return leaf.is_string() ? leaf.get<std::string>() : canonical(leaf);
}

void replace_strings(json& value, std::function<std::string(std::string const&)> const& replace)
{
    if (value.is_structured()) {
        for (auto& item : value) {
            replace_strings(item, replace);
        }
    } else if (auto const text = leaf_text(value); replace(text) != text) {
        value = replace(text);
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

Secrecy mark_secrets(json entry, Secrets& secrets)
{
    auto most = Secrecy::none;
    base::for_each_text(entry, [&](json const& leaf, Secrecy by_name) {
        auto const text = leaf_text(leaf);
        if (by_name != Secrecy::none && !text.empty()) {
            secrets[text] = k_mask;
            most = std::max(most, by_name);
        }
        auto const shown = base::replace_url_secrets(text, [&](std::string const& secret, Secrecy secrecy) {
            if (secrecy >= Secrecy::certain) {
                secrets[secret] = k_mask;
            }
            most = std::max(most, secrecy);
            return k_mask;
        });
        if (shown != text) {
            auto& marked = secrets.try_emplace(text, text).first->second; // a variable may be masked in it already
            marked = base::without_secrets(marked);
        }
    });
    return most;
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
            bool const replaces_secret = shown != other && shown != with_strings(other, base::without_secrets);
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
