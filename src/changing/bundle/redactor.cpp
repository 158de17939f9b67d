#include "bundle/redactor.hpp"

#include "base/encoding.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <unordered_map>
#include <unordered_set>

namespace rmqha::bundle {
namespace {

using base::k_mask;
using base::Secrecy;
using Spans = std::vector<base::SecretSpan>;

constexpr std::size_t k_shortest_secret = 6; // a shorter one would blank out other words
constexpr std::string_view k_decimal = "0123456789";

/// Whether it is too long and too mixed to be a word, a name or a date.
bool looks_generated(std::string const& value)
{
    constexpr std::size_t k_shortest_key = 16;
    return value.size() >= k_shortest_key && value.find_first_of(k_decimal) != std::string::npos &&
           value.find_first_of(" .:") == std::string::npos && !value.starts_with('/');
}

/// The value after a name that ends at `at`: password = x, {token,<<"x">>}, "cookie hash : x". Empty without one.
base::SecretSpan value_after(std::string_view log, std::size_t at)
{
    auto const skip = [&](std::size_t from, std::string_view characters) {
        return std::min(log.find_first_not_of(characters, from), log.size());
    };
    at = skip(at + (log.substr(at).starts_with(" hash") ? std::size(" hash") - 1 : 0), "\"'> ");
    if (at == log.size() ||
        (log[at] != ':' && log[at] != '=' && (log[at] != ',' || log.substr(at + 1).starts_with(' ')))) {
        return {at, at};
    }
    auto const begin = skip(at + 1, " ><\"'");
    auto const quote = log[begin - 1];
    auto const* const ends = quote == '"' ? "\"\n" : quote == '\'' ? "'\n" : " }\n";
    return {begin, std::min(log.find_first_of(ends, begin), log.size())};
}

void add_named_values(std::string_view log, Spans& spans)
{
    auto const is_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '-'; };
    std::unordered_map<std::string_view, bool> is_secret;
    for (std::size_t at = 0; at < log.size(); ++at) {
        auto const begin = at;
        while (at < log.size() && is_name(static_cast<unsigned char>(log[at]))) {
            ++at;
        }
        if (at == begin || std::isalpha(static_cast<unsigned char>(log[begin])) == 0) {
            continue;
        }
        auto const [known, is_new] = is_secret.try_emplace(log.substr(begin, at - begin));
        known->second = is_new ? base::secrecy_of(known->first) >= Secrecy::certain : known->second;
        if (known->second) {
            at = std::max(at, spans.emplace_back(value_after(log, at)).end - 1);
        }
    }
}

/// Erlang prints what is not plain text as <<0,97,110>>, over several lines if it is long. So the broker logs a login
/// that it cannot parse, with its password.
void add_byte_lists(std::string_view log, Spans& spans)
{
    for (auto at = log.find_first_of(k_decimal); at != std::string_view::npos;) {
        auto const end = std::min(log.find_first_not_of("0123456789,", at), log.size());
        bool const is_tuple = log.substr(0, at).ends_with('{');               // an address, or a date
        bool const is_header = log.substr(0, at).ends_with("{bad_header,<<"); // shows which protocol a client speaks
        if (!is_header && (log.substr(0, at).ends_with("<<") || log.substr(end).starts_with(">>") ||
                           (!is_tuple && std::ranges::count(log.substr(at, end - at), ',') >= 3))) {
            spans.push_back({at, end});
        }
        at = log.find_first_of(k_decimal, end);
    }
}

/// The next string after each `mark`, which may be on the next line.
void add_strings_after(std::string_view log, std::string_view mark, Spans& spans)
{
    constexpr std::size_t k_longest_gap = 300;
    for (auto at = log.find(mark); at != std::string_view::npos; at = log.find(mark, at + 1)) {
        if (auto const quote = log.substr(at, k_longest_gap).find('"'); quote != std::string_view::npos) {
            spans.push_back({at + quote + 1, std::min(log.find_first_of("\"\n", at + quote + 1), log.size())});
        }
    }
}

/// The spans may overlap.
std::string without_spans(std::string const& text, Spans spans)
{
    std::ranges::sort(spans, {}, &base::SecretSpan::begin);
    std::string result;
    std::size_t done = 0;
    for (auto const& span : spans) {
        if (span.begin < span.end) {
            result += span.begin >= done ? text.substr(done, span.begin - done) + k_mask : "";
            done = std::max(done, span.end);
        }
    }
    return result + text.substr(done);
}

} // namespace

void Redactor::add_secret(std::string const& secret, Secrecy secrecy)
{
    if (secret.size() >= k_shortest_secret && (secrecy >= Secrecy::certain || looks_generated(secret))) {
        m_secrets.insert({secret, base::percent_decoded(secret).value_or(secret)});
    }
}

std::string Redactor::masked(std::string const& value, Secrecy by_name)
{
    auto const hide = [this](std::string const& secret, Secrecy secrecy) {
        add_secret(secret, secrecy);
        return k_mask;
    };
    auto const shown = base::replace_url_secrets(value, hide);
    return by_name == Secrecy::none ? shown : hide(value, by_name);
}

void Redactor::redact(nlohmann::json& definitions)
{
    base::for_each_text(definitions, [this](nlohmann::json& leaf, Secrecy by_name) {
        leaf = masked(leaf.is_string() ? leaf.get<std::string>() : leaf.dump(), by_name);
    });
}

std::string Redactor::setting(std::string const& key, std::string const& value)
{
    auto const plain = value.substr(0, value.find(" #")); // a comment may hold anything
    auto const secrecy = base::secrecy_of(key);
    bool const is_quoted = plain.size() > 2 && (plain.front() == '\'' || plain.front() == '"');
    return masked(is_quoted && secrecy != Secrecy::none ? plain.substr(1, plain.size() - 2) : plain, secrecy);
}

std::string Redactor::text(std::string const& text, Text kind) const
{
    auto spans = base::secrets_in_urls(text);
    std::unordered_set<std::string_view> beginnings;
    for (std::string_view const secret : m_secrets) {
        beginnings.insert(secret.substr(0, k_shortest_secret));
    }
    for (std::size_t at = 0; !beginnings.empty() && at < text.size(); ++at) { // in one pass, however many there are
        if (auto const beginning = std::string_view(text).substr(at, k_shortest_secret);
            beginnings.contains(beginning)) {
            for (auto one = m_secrets.lower_bound(std::string(beginning));
                 one != m_secrets.end() && one->starts_with(beginning); ++one) {
                spans.push_back({at, at + (text.compare(at, one->size(), *one) == 0 ? one->size() : 0)});
            }
        }
    }
    if (kind == Text::log) {
        add_named_values(text, spans);
        add_byte_lists(text, spans);
        add_strings_after(text, "{encrypted,", spans); // whoever has the cookie can read it
        add_strings_after(text, "response <<\"", spans);
    }
    return without_spans(text, std::move(spans));
}

} // namespace rmqha::bundle
