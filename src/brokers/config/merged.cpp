#include "config/merged.hpp"

#include "base/error.hpp"
#include "base/secrets.hpp"
#include "config/uri.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace rmqha::config {

using base::Error;
using base::ExitCode;

namespace {

constexpr std::array k_implying_tls{"cacert", "cert", "key", "server_name", "insecure"};

} // namespace

std::string place(Source const& source, std::string const& name)
{
    switch (source.kind) {
    case SourceKind::flag:
        return flag_name(name);
    case SourceKind::environment:
        return source.origin.empty() ? variable_name(name) : source.origin;
    case SourceKind::file:
        break;
    }
    auto const line = source.lines.find(name);
    return line == source.lines.end() ? fmt::format("{}: {}", source.origin, name)
                                      : fmt::format("{}:{}: {}", source.origin, line->second, name);
}

bool Value::toggle() const
{
    if (text() != "true" && text() != "false") {
        refuse(fmt::format("\"{}\" must be true or false", text()));
    }
    return text() == "true";
}

void Value::refuse(std::string const& reason, base::Advice hint) const
{
    throw Error(kind == SourceKind::file ? ExitCode::config : ExitCode::usage, place + ": " + reason, std::move(hint));
}

Merged::Merged(std::vector<Source> const& sources) : m_users(sources.size())
{
    for (std::size_t rank = 0; rank < sources.size(); ++rank) {
        bool const nodes_known = find("node") != nullptr;
        for (auto const& [name, texts] : sources[rank].values) {
            if (!texts.empty() && name != "uri" && (name != "node" || !nodes_known)) {
                add(name, {texts, place(sources[rank], name), sources[rank].kind, rank});
            }
        }
        if (sources[rank].values.contains("uri") && !nodes_known) {
            add_uris(sources[rank], rank);
        }
    }
}

Value const* Merged::find(std::string const& name) const
{
    auto const found = m_values.find(name);
    return found == m_values.end() ? nullptr : &found->second;
}

Value const* Merged::password(std::string& name) const
{
    Value const* strongest = nullptr;
    for (auto const* const way : {"password_file", "password_command", "uri_password", "token_file", "token_command"}) {
        auto const* const value = find(way);
        if (value == nullptr || (strongest != nullptr && value->rank > strongest->rank)) {
            continue;
        }
        if (strongest != nullptr && value->rank == strongest->rank) {
            value->refuse("cannot be combined with " + strongest->place, "Give only one of them.");
        }
        strongest = value;
        name = way;
    }
    auto const* const user = find("user");
    bool const of_another = strongest != nullptr && user != nullptr && !m_users[strongest->rank].empty() &&
                            m_users[strongest->rank] != user->text();
    if (strongest != nullptr && name.starts_with("token_")) { // a token names its own user
        auto const* const endpoint = find("token_endpoint");
        if (endpoint != nullptr && endpoint->rank == strongest->rank) {
            endpoint->refuse("cannot be combined with " + strongest->place, "Give only one of them.");
        }
        auto const overrules = [&](Value const* other) { return other != nullptr && other->rank < strongest->rank; };
        return overrules(user) || overrules(endpoint) ? nullptr : strongest;
    }
    return of_another ? nullptr : strongest;
}

Value const* Merged::token_endpoint() const
{
    auto const* const endpoint = find("token_endpoint");
    auto const* const user = find("user");
    std::string way;
    if (endpoint == nullptr || (password(way) != nullptr && way.starts_with("token_"))) {
        return nullptr;
    }
    // The password of a broker's user must not be sent there.
    auto const& client = m_users[endpoint->rank];
    return user != nullptr && !client.empty() && client != user->text() ? nullptr : endpoint;
}

bool Merged::tls() const
{
    auto const* const said = find("tls");
    bool const implied = std::ranges::any_of(k_implying_tls, [&](auto const* name) {
        auto const* const value = find(name);
        return value != nullptr && value->text() != "false" && (said == nullptr || value->rank < said->rank);
    });
    return implied || (said != nullptr && said->toggle());
}

void Merged::add(std::string const& name, Value value)
{
    if (name == "user") {
        auto& user = m_users[value.rank];
        user = user.empty() ? value.text() : user;
    }
    m_values.emplace(name, std::move(value));
}

void Merged::add_uris(Source const& source, std::size_t rank)
{
    Value const uri{source.values.at("uri"), place(source, "uri"), source.kind, rank};
    Values parts;
    try {
        parts = parse_uris(uri.texts);
    } catch (Error const& error) {
        uri.refuse(error.what(), error.hint());
    }
    if (ends_in_slash(uri.texts) && find("vhost") == nullptr) {
        m_notes.push_back(uri.place + R"(: no vhost after the slash; using the context's, or else "/")");
    }
    bool const password_known = find("password_file") != nullptr || find("password_command") != nullptr;
    auto const* const user = find("user");
    bool const of_another = user != nullptr && parts.contains("user") && parts.at("user").back() != user->text();
    bool const tls_known = std::ranges::any_of(k_implying_tls, [&](auto const* name) { return find(name) != nullptr; });
    for (auto const& [name, texts] : parts) {
        if (name == "node" && find("node") != nullptr) {
            auto& nodes = m_values.at("node").texts;
            nodes.insert(nodes.end(), texts.begin(), texts.end());
        } else if (!(name == "uri_password" && (password_known || of_another)) &&
                   !(name == "tls" && texts.front() == "false" && tls_known)) {
            add(name, {texts, name == "node" ? uri.place : uri.place + ", " + name, source.kind, rank});
        }
    }
}

std::vector<std::string> given_flags(std::vector<Source> const& sources)
{
    Merged const merged(sources);
    bool const over_file = std::ranges::any_of(sources, [](Source const& one) { return one.kind == SourceKind::file; });
    std::vector<std::string> words;
    auto const add = [&](std::string const& name, Value const* value) {
        if (value != nullptr && value->kind != SourceKind::file) {
            words.insert(words.end(), {flag_name(name), value->text()});
        }
    };
    auto const add_switch = [&](std::string const& name, bool on) {
        auto const* const value = merged.find(name);
        if (value != nullptr && value->kind != SourceKind::file && (on || over_file)) {
            words.push_back(flag_name(name) + (on ? "" : "=false"));
        }
    };
    add("vhost", merged.find("vhost"));
    add("user", merged.find("user"));
    std::string way;
    auto const* const password = merged.password(way);
    if (way.ends_with("_file") && password != nullptr && password->text() != "-") {
        add(way, password);
    }
    add("token_endpoint", merged.token_endpoint());
    for (auto const* const name : {"token_scope", "token_audience", "token_cacert"}) {
        add(name, merged.find(name));
    }
    if (auto const* const via = merged.find("via"); via != nullptr && !base::has_url_password(via->text())) {
        add("via", via);
    }
    add_switch("tls", merged.tls());
    for (auto const* const name : {"cacert", "cert", "key", "server_name"}) {
        add(name, merged.find(name));
    }
    auto const* const insecure = merged.find("insecure");
    add_switch("insecure", insecure != nullptr && insecure->toggle());
    return words;
}

} // namespace rmqha::config
