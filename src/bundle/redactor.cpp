#include "bundle/redactor.hpp"

#include "base/encoding.hpp"
#include "setup/secrets.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <unordered_set>

namespace rmqha::bundle {
namespace {

using setup::k_mask;

constexpr std::size_t k_shortest_secret = 6; // a shorter one would blank out other words
constexpr std::array<std::string_view, 6> k_secret_words{"pass", "secret", "token", "cookie", "credential", "private"};

std::string lower_case(std::string text)
{
    std::ranges::transform(text, text.begin(),
                           [](unsigned char letter) { return static_cast<char>(std::tolower(letter)); });
    return text;
}

bool names_secret(std::string const& name)
{
    auto const lower = lower_case(name);
    auto const has = [&](std::string_view word) { return lower.find(word) != std::string::npos; };
    bool const is_key = has("key") && !has("routing") && !has("exchange") && !has("keyfile") && !has("properties");
    return is_key || lower.ends_with("_hash") || std::ranges::any_of(k_secret_words, has);
}

/// Where the value begins and ends that follows the word at `at`: password = x, {token,<<"x">>}, "cookie hash : x".
std::pair<std::size_t, std::size_t> value_after(std::string_view lower, std::size_t at)
{
    auto const skip = [&](std::size_t from, std::string_view letters) {
        return std::min(lower.find_first_not_of(letters, from), lower.size());
    };
    at = skip(at, "abcdefghijklmnopqrstuvwxyz_-");
    at = skip(at + (lower.substr(at).starts_with(" hash") ? std::size(" hash") - 1 : 0), "\"'> ");
    if (at == lower.size() ||
        (lower[at] != ':' && lower[at] != '=' && (lower[at] != ',' || lower.substr(at + 1).starts_with(' ')))) {
        return {at, at};
    }
    auto const begin = skip(at + 1, " ><\"'");
    auto const quote = lower[begin - 1];
    return {begin, std::min(lower.find_first_of(quote == '"'    ? "\"\n"
                                                : quote == '\'' ? "'\n"
                                                                : " }\n",
                                                begin),
                            lower.size())};
}

/// Each part begins and ends within the text; they may overlap.
std::string masked(std::string const& text, std::vector<std::pair<std::size_t, std::size_t>> parts)
{
    std::ranges::sort(parts);
    std::string result;
    std::size_t done = 0;
    for (auto const& [begin, end] : parts) {
        if (begin < end) {
            result += begin >= done ? text.substr(done, begin - done) + k_mask : "";
            done = std::max(done, end);
        }
    }
    return result + text.substr(done);
}

} // namespace

void Redactor::add_secret(std::string const& secret)
{
    if (secret.size() >= k_shortest_secret) {
        m_secrets.insert({secret, base::percent_decoded(secret).value_or(secret)});
    }
}

std::string Redactor::without_passwords(std::string const& uri)
{
    return setup::replace_passwords(uri, [this](std::string const& password) {
        add_secret(password);
        return k_mask;
    });
}

void Redactor::redact(nlohmann::json& definitions)
{
    redact(definitions, false);
}

void Redactor::redact(nlohmann::json& value, bool is_secret)
{
    if (value.is_string() && is_secret) {
        add_secret(value.get<std::string>());
        value = k_mask;
    } else if (value.is_string()) {
        value = without_passwords(value.get<std::string>());
    } else if (value.is_structured()) {
        bool const has_secret_name =
            value.contains("name") && value["name"].is_string() && names_secret(value["name"].get<std::string>());
        for (auto const& [key, item] : value.items()) {
            redact(item,
                   is_secret || (value.is_object() && (names_secret(key) || (key == "value" && has_secret_name))));
        }
    }
}

std::string Redactor::setting(std::string const& key, std::string const& value)
{
    if (!names_secret(key)) {
        return without_passwords(value.substr(0, value.find(" #"))); // a comment may hold anything
    }
    auto const plain = value.substr(0, value.find(" #"));
    add_secret(plain.size() > 2 && (plain.front() == '\'' || plain.front() == '"') ? plain.substr(1, plain.size() - 2)
                                                                                   : plain);
    return k_mask;
}

std::string Redactor::text(std::string const& text, Text kind) const
{
    std::vector<std::pair<std::size_t, std::size_t>> parts;
    std::unordered_set<std::string_view> beginnings;
    for (std::string_view const secret : m_secrets) {
        beginnings.insert(secret.substr(0, k_shortest_secret));
    }
    for (std::size_t at = 0; !beginnings.empty() && at < text.size(); ++at) { // in one pass, however many there are
        if (auto const beginning = std::string_view(text).substr(at, k_shortest_secret);
            beginnings.contains(beginning)) {
            for (auto one = m_secrets.lower_bound(std::string(beginning));
                 one != m_secrets.end() && one->starts_with(beginning); ++one) {
                parts.emplace_back(at, at + (text.compare(at, one->size(), *one) == 0 ? one->size() : 0));
            }
        }
    }
    auto const lower = kind == Text::log ? lower_case(text) : "";
    for (auto const word : k_secret_words) {
        for (auto at = lower.find(word); at != std::string::npos;
             at = lower.find(word, std::max(at + 1, parts.back().second))) {
            parts.push_back(value_after(lower, at));
        }
    }
    // What the broker has obfuscated can be read by whoever has its cookie.
    for (auto at = lower.find("{encrypted,"); at != std::string::npos; at = lower.find("{encrypted,", at + 1)) {
        constexpr std::size_t k_longest_gap = 300; // the value may be on the next line
        auto const quote = std::string_view(lower).substr(at, k_longest_gap).find('"');
        if (quote != std::string_view::npos) {
            parts.emplace_back(at + quote + 1, std::min(lower.find_first_of("\"\n", at + quote + 1), lower.size()));
        }
    }
    for (auto at = text.find("://"); at != std::string::npos; at = text.find("://", at + 1)) {
        constexpr std::size_t k_longest_uri = 1024;
        auto const rest = std::string_view(text).substr(at + 3, k_longest_uri);
        auto const uri = rest.substr(0, rest.find_first_of(" \"'\n"));
        if (auto const login = uri.rfind('@'); login != std::string_view::npos && uri.find(':') < login) {
            parts.emplace_back(at + 3 + uri.find(':') + 1, at + 3 + login);
        }
    }
    return masked(text, std::move(parts));
}

} // namespace rmqha::bundle
