#include "base/secrets.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cctype>

namespace rmqha::base {
namespace {

constexpr auto k_nowhere = std::string_view::npos;

bool is_among(std::string_view word, std::initializer_list<std::string_view> words)
{
    return std::ranges::contains(words, word);
}

bool ends_with_any(std::string_view text, std::initializer_list<std::string_view> ends)
{
    return std::ranges::any_of(ends, [text](std::string_view end) { return text.ends_with(end); });
}

bool is_alphanumeric(char c)
{
    return std::isalnum(static_cast<unsigned char>(c)) != 0;
}

/// "aws.secretKey" has aws, secret and key.
std::vector<std::string> lower_case_words(std::string_view name)
{
    std::vector<std::string> words;
    unsigned char before = 0;
    for (char const next : name) {
        auto const c = static_cast<unsigned char>(next);
        if (std::isalnum(c) != 0) {
            if (std::isalnum(before) == 0 || (std::isupper(c) != 0 && std::islower(before) != 0)) {
                words.emplace_back();
            }
            words.back() += static_cast<char>(std::tolower(c));
        }
        before = c;
    }
    return words;
}

Secrecy secrecy_of_word(std::string const& word, std::string const& before)
{
    if (is_among(word, {"pass", "passwd", "pwd", "password", "passwords", "passphrase", "secret", "secrets", "token",
                        "tokens", "cookie", "credential", "credentials", "authorization", "sig", "signature"})) {
        return Secrecy::certain;
    }
    if (ends_with_any(word, {"key", "keys"})) {
        auto const kind = word.starts_with("key") ? before : word.substr(0, word.rfind("key"));
        return is_among(kind, {"api", "secret", "private", "access"}) ? Secrecy::certain
               : is_among(kind, {"routing", "binding", "exchange", "properties", "partition", "scopes", "default"})
                   ? Secrecy::none
                   : Secrecy::possible;
    }
    auto const is_part = [&word](char const* part) { return word.find(part) != k_nowhere; };
    return std::ranges::any_of(std::array{"passw", "secret", "token", "credential"}, is_part) ||
                   (word.ends_with("pass") && word != "bypass")
               ? Secrecy::possible
               : Secrecy::none;
}

/// Source: "URI Query Parameters" in RabbitMQ's documentation.
bool is_harmless_parameter(std::string_view name)
{
    return is_among(name, {"heartbeat", "connection_timeout", "channel_max", "frame_max", "auth_mechanism", "sasl",
                           "hostname", "idle_time_out", "max_frame_size", "cacertfile", "certfile", "keyfile", "verify",
                           "fail_if_no_peer_cert", "depth", "versions", "server_name_indication"});
}

/// Whether what follows a colon is a port: digits, and then a path, a query, or the text around the URL.
bool starts_with_port(std::string_view text)
{
    // Usage errors write "amqp://HOST[:PORT]".
    auto const digits = text.starts_with("PORT") ? 4 : std::min(text.find_first_not_of("0123456789"), text.size());
    auto const rest = text.substr(digits);
    return digits > 0 &&
           (rest.empty() || rest.find_first_of("/? \t") == 0 ||
            (rest.find_first_of("\"'>,;:.)]}\\") == 0 && (rest.size() == 1 || !is_alphanumeric(rest[1]))));
}

/// Where the login ends in what follows "://"; k_nowhere without one. `word`: where the URL ends, unless it has a
/// password with blanks or quotes.
std::size_t end_of_login(std::string_view url, std::size_t word)
{
    auto const first = url.find('@');
    auto const colon = url.starts_with('[') ? k_nowhere : url.substr(0, word).find(':');
    bool const opens_password = colon < url.find_first_of("/?") && !starts_with_port(url.substr(colon + 1));
    if (first == k_nowhere) { // the host may have been forgotten
        return opens_password ? word : k_nowhere;
    }
    auto const query = url.find('?');
    if (!opens_password) {
        bool const is_in_query = query < first && url.find('=', query) < first;
        return first > word || is_in_query ? k_nowhere : url.rfind('@', url.find_first_of("? \t\"'", first));
    }
    if (url.substr(colon + 1, first - colon - 1) == k_mask) {
        return first;
    }
    auto const sign = url.find('=', std::min(url.find('?', first), url.size())); // an "@" after it is in the query
    return url.rfind('@', sign);
}

void add_query(std::string_view query, std::size_t offset, std::vector<SecretSpan>& spans)
{
    for (std::size_t at = 0; at < query.size();) {
        auto const end = std::min(query.find('&', at), query.size());
        auto const sign = query.substr(0, end).find('=', at);
        auto const name = query.substr(at, std::min(sign, end) - at);
        auto const value = sign == k_nowhere ? at : sign + 1;
        if (value < end && !is_harmless_parameter(name)) {
            spans.push_back({offset + value, offset + end, std::max(secrecy_of(name), Secrecy::possible)});
        }
        at = end + 1;
    }
}

/// Where the line ends, or the next URL begins.
std::size_t reach_of_url(std::string_view text)
{
    constexpr std::size_t k_longest_url = 8192; // keeps the time linear in a long line
    auto const line = text.substr(0, std::min(text.substr(0, k_longest_url).find('\n'), k_longest_url));
    for (auto next = line.find("://"); next != k_nowhere; next = line.find("://", next + 1)) {
        auto scheme = next;
        while (scheme > 0 && is_alphanumeric(line[scheme - 1])) {
            --scheme;
        }
        if (scheme > 0 && std::string_view(" \t,;\"'").find(line[scheme - 1]) != k_nowhere) {
            return scheme - 1;
        }
    }
    return line.size();
}

} // namespace

Secrecy secrecy_of(std::string_view name)
{
    auto const words = lower_case_words(name);
    // What only says where a secret is, or what it is like; and the subject of a certificate.
    if (words.empty() || name.find('=') != k_nowhere || words.back().ends_with("file") ||
        is_among(words.back(),
                 {"path", "dir", "url", "uri", "endpoint", "command", "variable", "module", "backend", "length",
                  "regexp", "prefix", "timeout", "ttl", "count", "type", "scope", "audience"})) {
        return Secrecy::none;
    }
    if (ends_with_any(words.back(), {"password", "passphrase", "secret", "token"})) {
        return Secrecy::password;
    }
    // The earlier parts of a setting's name may be a user's or a vhost's.
    auto const earlier = words.size() - lower_case_words(name.substr(name.rfind('.') + 1)).size();
    auto secrecy = Secrecy::none;
    for (std::size_t i = 0; i < words.size(); ++i) {
        auto const own = secrecy_of_word(words[i], i > 0 ? words[i - 1] : "");
        secrecy = std::max(secrecy, i < earlier ? std::min(own, Secrecy::possible) : own);
    }
    return secrecy;
}

std::vector<SecretSpan> secrets_in_urls(std::string_view text)
{
    constexpr std::string_view k_separator = "://";
    std::vector<SecretSpan> spans;
    for (auto at = text.find(k_separator); at != k_nowhere;) {
        auto const begin = at + k_separator.size();
        auto const url = text.substr(begin, reach_of_url(text.substr(begin)));
        auto const end_of_word = [&url](std::size_t from) {
            auto end = std::min(url.find_first_of(" \t\r\"'", from), url.size());
            return end > from && end < url.size() && url[end - 1] == '\\' ? end - 1 : end; // of an escaped quote
        };
        auto const login = end_of_login(url, end_of_word(0));
        auto const host = login == k_nowhere ? 0 : login;
        if (auto const colon = url.substr(0, host).find(':'); colon != k_nowhere && colon + 1 < host) {
            spans.push_back({begin + colon + 1, begin + host, Secrecy::password});
        } else if (colon == k_nowhere && host > 0 && host < url.find('/') && text.substr(0, at).ends_with("https")) {
            spans.push_back({begin, begin + host, Secrecy::possible}); // a token in place of the user
        }
        auto const end = end_of_word(host);
        if (auto const query = url.find('?', host); query < end && !url.substr(0, query).ends_with('[')) {
            add_query(url.substr(query + 1, end - query - 1), begin + query + 1, spans);
        }
        at = text.find(k_separator, std::max(begin + host, spans.empty() ? 0 : spans.back().end));
    }
    return spans;
}

bool has_url_password(std::string_view text)
{
    return std::ranges::count(secrets_in_urls(text), Secrecy::password, &SecretSpan::secrecy) > 0;
}

std::string replace_url_secrets(std::string_view text,
                                std::function<std::string(std::string const&, Secrecy)> const& replace)
{
    std::string result;
    std::size_t done = 0;
    for (auto const& [begin, end, secrecy] : secrets_in_urls(text)) {
        result += text.substr(done, begin - done);
        result += replace(std::string(text.substr(begin, end - begin)), secrecy);
        done = end;
    }
    return result += text.substr(done);
}

std::string without_secrets(std::string_view text)
{
    return replace_url_secrets(text, [](std::string const& /*secret*/, Secrecy /*secrecy*/) { return k_mask; });
}

std::string masked_url(std::string_view url)
{
    std::string const separator = url.find("://") == k_nowhere ? "://" : "";
    return without_secrets(separator + std::string(url)).substr(separator.size());
}

std::string masked_command(std::string_view command)
{
    std::string const program(command.substr(0, command.find_first_of(" \t\n=")));
    return program == command ? program : program + " " + k_mask;
}

void for_each_text(nlohmann::json& value, std::function<void(nlohmann::json&, Secrecy)> const& visit, Secrecy inherited)
{
    if (value.is_string() || (value.is_number() && inherited >= Secrecy::certain)) {
        visit(value, inherited);
    } else if (value.is_structured()) {
        // A shovel or an upstream is named after its queues.
        bool const is_named = value.contains("name") && value["name"].is_string() && !value.contains("component");
        for (auto const& [key, item] : value.items()) {
            auto const own = secrecy_of(is_named && key == "value" ? value["name"].get<std::string>() : key);
            // Among "credentials" there is also the user's name.
            for_each_text(item, visit,
                          value.is_array() ? inherited : std::max(own, std::min(inherited, Secrecy::possible)));
        }
    }
}

} // namespace rmqha::base
