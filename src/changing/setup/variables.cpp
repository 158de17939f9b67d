#include "setup/variables.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/json.hpp"
#include "base/secrets.hpp"
#include "base/spelling.hpp"
#include "management/request.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <iterator>
#include <vector>

namespace rmqha::setup {
namespace {

using base::Error;
using base::ExitCode;
using nlohmann::json;

constexpr std::string_view k_number = ":number";

/// Whether a part of a URI holds nothing but unreserved characters, these others, and percent-encoded bytes.
bool is_encoded(std::string_view text, std::string_view allowed)
{
    auto const is_hex = [&](std::size_t at) {
        return at < text.size() && std::isxdigit(static_cast<unsigned char>(text[at])) != 0;
    };
    for (std::size_t at = 0; at < text.size(); ++at) {
        auto const c = static_cast<unsigned char>(text[at]);
        bool const plain = (c < 0x80 && std::isalnum(c) != 0) || std::string_view("-._~!$'()*,;=").contains(text[at]) ||
                           allowed.contains(text[at]);
        if (!plain && !(c == '%' && is_hex(at + 1) && is_hex(at + 2))) {
            return false;
        }
    }
    return true;
}

/// A variable's value for the place between `before` and `after`.
std::string encoded_for(std::string const& value, std::string_view before, std::string_view after)
{
    if (!before.starts_with("amqp://") && !before.starts_with("amqps://")) {
        return value;
    }
    before.remove_prefix(before.find("//") + 2);
    auto const has = [&before](char c) { return before.contains(c); };
    auto const unless_valid = [&value](std::string_view allowed) {
        return is_encoded(value, allowed) ? value : base::percent_encoded(value);
    };
    if (has('?')) {
        return before[before.find_last_of("?&=")] == '=' ? unless_valid("/:@") : value;
    }
    if (has('/')) {
        return unless_valid("&+:@");
    }
    if (has('@') || !after.substr(0, after.find('/')).contains('@')) {
        return value; // host and port
    }
    return unless_valid(!has(':') && after.starts_with('@') ? "&+:" : "&+"); // "user:password" may be one value
}

class Filler {
public:
    Filler(Variables const& variables, std::string const& place) : m_variables(variables), m_place(place) {}

    /// `name` is that of the member which holds the value.
    void fill(json& value, std::string const& name)
    {
        if (value.is_string()) {
            if (auto const& text = value.get_ref<std::string const&>(); text.contains("${")) {
                value = filled(text, name);
            }
        } else if (value.is_structured()) {
            for (auto const& [key, item] : value.items()) {
                fill(item, value.is_array() ? name : key);
            }
        }
    }

    Secrets& secrets() { return m_secrets; }

private:
    Variable const& variable(std::string const& name) const
    {
        auto const found = m_variables.find(name);
        if (found == m_variables.end()) {
            std::vector<std::string> known;
            std::ranges::transform(m_variables, std::back_inserter(known), [](auto const& one) { return one.first; });
            throw Error(ExitCode::data, fmt::format("{}: variable \"{}\" is not set", m_place, name),
                        fmt::format("Add --set {0}=VALUE, or --set-file {0}=FILE for a secret.{1}", name,
                                    base::did_you_mean(name, known)));
        }
        return found->second;
    }

    json number_of(std::string const& name) const
    {
        auto number = base::parsed_json<json>(variable(name).value);
        if (!number.is_number()) {
            base::fail(ExitCode::data, "{}: variable \"{}\" is not a number", m_place, name);
        }
        return number;
    }

    /// Without the text, which may be a password.
    [[noreturn]] void refuse(std::string const& member, char const* reason) const
    {
        throw Error(ExitCode::data, fmt::format("{}: {}{}{}", m_place, member, member.empty() ? "" : ": ", reason),
                    "Write ${name} for a variable, or $${ for the characters themselves.");
    }

    json filled(std::string const& text, std::string const& member)
    {
        if (text == k_null_variable) {
            return nullptr;
        }
        std::string result;
        std::string shown;
        auto const append = [&](std::string const& part, bool secret) {
            result += part;
            shown += secret ? base::k_mask : part;
        };
        std::size_t at = 0;
        for (auto begin = text.find("${"); begin != std::string::npos; begin = text.find("${", at)) {
            if (begin > at && text[begin - 1] == '$') {
                append(text.substr(at, begin - 1 - at) + "${", false);
                at = begin + 2;
                continue;
            }
            auto const end = text.find('}', begin);
            if (end == std::string::npos) {
                refuse(member, "variable without its closing brace");
            }
            auto const name = text.substr(begin + 2, end - begin - 2);
            bool const alone = begin == 0 && end + 1 == text.size();
            if (name.ends_with(k_number) && alone) {
                return number_of(name.substr(0, name.size() - k_number.size()));
            }
            if (!alone && base::secrecy_of(member) >= base::Secrecy::certain && !m_variables.contains(name)) {
                refuse(member, "contains a variable that is not set");
            }
            append(text.substr(at, begin - at), false);
            at = end + 1;
            auto const& [value, secret] = variable(name);
            auto const encoded = encoded_for(value, result, std::string_view(text).substr(at));
            append(encoded, secret);
            if (secret && !value.empty()) {
                m_secrets.insert({{value, base::k_mask}, {encoded, base::k_mask}});
            }
        }
        append(text.substr(at), false);
        if (shown != result) {
            m_secrets.emplace(result, shown);
        }
        return result;
    }

    Variables const& m_variables;
    std::string const& m_place;
    Secrets m_secrets;
};

} // namespace

Secrets fill_in(json& value, Variables const& variables, std::string const& place)
{
    Filler filler(variables, place);
    filler.fill(value, "");
    return std::move(filler.secrets());
}

std::string without_variables(std::string text)
{
    for (auto at = text.find("${"); at != std::string::npos; at = text.find("${", at + 3)) {
        text.insert(at, 1, '$');
    }
    return text;
}

} // namespace rmqha::setup
