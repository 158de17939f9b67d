#include "setup/assignment.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/json.hpp"
#include "base/saved_text.hpp"
#include "base/spelling.hpp"
#include "base/utf8.hpp"
#include "policy/key.hpp"
#include "setup/secrets.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>

namespace rmqha::setup {
namespace {

using base::Error;
using base::ExitCode;

constexpr std::array k_named_kinds{NamedKind{"user", Kind::user},
                                   NamedKind{"permission", Kind::permission},
                                   NamedKind{"topic-permission", Kind::topic_permission},
                                   NamedKind{"vhost", Kind::vhost},
                                   NamedKind{"limit", Kind::vhost, "", true},
                                   NamedKind{"exchange", Kind::exchange},
                                   NamedKind{"queue", Kind::queue},
                                   NamedKind{"binding", Kind::binding},
                                   NamedKind{"shovel", Kind::parameter, "shovel"},
                                   NamedKind{"upstream", Kind::parameter, "federation-upstream"},
                                   NamedKind{"parameter", Kind::parameter},
                                   NamedKind{"global-parameter", Kind::global_parameter}};

/// An item of a kind's table of limits, arguments or settings.
struct UsualItem {
    std::string_view kinds;
    char const* key;
    char const* help;
};

constexpr std::array k_usual_items{
    UsualItem{"vhost limit user", "max-connections", "maximum number of connections; \"\" removes the limit"},
    UsualItem{"vhost limit", "max-queues", "maximum number of queues"},
    UsualItem{"user", "max-channels", "maximum number of channels"},
    UsualItem{"exchange", "alternate-exchange", "exchange for the messages that match no binding"},
    UsualItem{"queue", "x-dead-letter-exchange", "exchange for rejected and expired messages"},
    UsualItem{"queue", "x-message-ttl", "time after which a message expires, such as 1h"},
    UsualItem{"queue", "x-max-length", "maximum number of messages"},
    UsualItem{"binding", "x-match", "all or any, for a headers exchange"},
    UsualItem{"shovel", "src-uri", "URI of the source; amqp:// is this cluster"},
    UsualItem{"shovel", "src-queue", "queue to take messages from; or src-exchange with src-exchange-key"},
    UsualItem{"shovel", "dest-uri", "URI of the destination; @FILE if it has a password"},
    UsualItem{"shovel", "dest-queue", "queue to send them to; or dest-exchange with dest-exchange-key"},
    UsualItem{"shovel", "src-delete-after", "never, or queue-length to stop after the backlog"},
    UsualItem{"upstream", "uri", "URI of the upstream; @FILE if it has a password"},
    UsualItem{"upstream", "exchange", "name of the exchange there, if it differs; queue for a queue"},
    UsualItem{"upstream", "expires", "milliseconds for which it keeps messages while the link is down"},
    UsualItem{"shovel upstream", "ack-mode", "on-confirm (default), on-publish or no-ack"},
};

/// Whether the key can only mean an item of the kind's table.
bool is_item_of(Member const& table, std::string const& key)
{
    return table.type == Type::any ||
           (table.type == Type::limits ? key.starts_with("max-")
                                       : key.starts_with("x-") || key == "alternate-exchange");
}

Assignment parse_assignment(NamedKind const& kind, std::string const& word)
{
    auto const sign = word.find('=');
    auto const key = word.substr(0, sign);
    auto const dot = key.find('.');
    auto name = key.substr(0, dot);
    std::ranges::replace(name, '-', '_');
    if (kind.kind == Kind::user && (sign == std::string::npos || name == "password" || name == "plain_text_password")) {
        throw Error(ExitCode::usage,
                    sign == std::string::npos ? "the arguments after the name must be KEY=VALUE"
                                              : "other users of this machine could read a password on the command line",
                    "For a password, give password_file=FILE, password_variable=NAME or password_command=COMMAND.");
    }
    auto const members = form_of(kind.kind).members;
    auto const member = std::ranges::find(members, name, &Member::name);
    auto const table = std::ranges::find_if(members, is_table);
    if (sign != std::string::npos && member != members.end() && (dot == std::string::npos || is_table(*member))) {
        return {&*member, dot == std::string::npos ? "" : key.substr(dot + 1), word.substr(sign + 1)};
    }
    if (sign != std::string::npos && table != members.end() && is_item_of(*table, key)) {
        return {&*table, key, word.substr(sign + 1)};
    }
    std::vector<std::string> keys;
    for (auto const& [one, help] : assignable_keys(kind)) {
        keys.push_back(one);
    }
    throw Error(ExitCode::usage,
                sign == std::string::npos ? "the arguments after the name must be KEY=VALUE"
                                          : fmt::format("{}: unknown key \"{}\"", kind.word, key),
                fmt::format("Keys: {}.{}", fmt::join(keys, ", "), base::did_you_mean(key, keys)));
}

nlohmann::json parameter_value(Assignment const& given)
{
    auto const value = base::parsed_json<nlohmann::json>(given.text);
    bool const is_digits_of_secret = value.is_number() && base::secrecy_of(given.item) == base::Secrecy::password;
    return value.is_discarded() || is_digits_of_secret ? nlohmann::json(given.text) : value;
}

std::string value_in_file(std::string const& path)
{
    if (path.empty()) {
        throw Error(ExitCode::usage, "the file name after @ is empty", base::k_unset_variable_hint);
    }
    auto const content = base::read_file(path == "-" ? "/dev/stdin" : path, ExitCode::data);
    if (!content) {
        base::fail(ExitCode::data, "{}: no such file", path);
    }
    auto text = base::saved_text(*content);
    text.erase(text.find_last_not_of("\r\n") + 1);
    if (text.empty() || !base::is_utf8(text)) {
        base::fail(ExitCode::data, "{}: the file is {}", path, text.empty() ? "empty" : "not UTF-8");
    }
    return text;
}

} // namespace

bool is_table(Member const& member)
{
    return member.type == Type::limits || member.type == Type::arguments || member.type == Type::any;
}

std::vector<std::pair<std::string, std::string>> assignable_keys(NamedKind const& kind)
{
    std::vector<std::pair<std::string, std::string>> keys;
    for (auto const& item : k_usual_items) {
        if (fmt::format(" {} ", item.kinds).contains(fmt::format(" {} ", kind.word))) {
            keys.emplace_back(item.key, item.help);
        }
    }
    auto const items = static_cast<std::ptrdiff_t>(keys.size());
    for (auto const& one : form_of(kind.kind).members) {
        bool const is_fixed = one.name == name_key(kind.kind) || (one.name == "component" && !kind.component.empty());
        if (is_fixed || kind.is_limits || one.type == Type::limits || one.name == "plain_text_password" ||
            one.name == "properties_key") {
            continue;
        }
        auto help = one.name == "password_file" ? "file whose first line is the password; - for standard input"
                                                : std::string(one.help);
        help += one.words.empty() || one.name == "hashing_algorithm" ? "" : fmt::format(": {}", one.words);
        help += one.standard.empty() ? "" : fmt::format(" (default {})", one.standard);
        if (is_table(one)) {
            keys.emplace_back(fmt::format("{}.NAME", one.name),
                              one.type == Type::any ? "any setting that RabbitMQ has for it" : "any argument");
        } else {
            keys.emplace(keys.end() - items, one.name, help);
        }
    }
    return keys;
}

std::string name_key(Kind kind)
{
    return kind == Kind::vhost || kind == Kind::parameter ? "name" : std::string(form_of(kind).members.front().name);
}

base::Secrecy secrecy_in(Assignment const& given)
{
    Secrets ignored;
    return given.member->type != Type::any || given.from_file
               ? base::Secrecy::none
               : mark_secrets(nlohmann::json{{given.item, parameter_value(given)}}, ignored);
}

nlohmann::json assigned_value(Assignment const& given)
{
    auto const type = given.member->type;
    if (type == Type::text || type == Type::texts) {
        return given.text;
    }
    if (type == Type::any) {
        return parameter_value(given);
    }
    if (given.item.starts_with("x-") && policy::find_key(given.item.substr(2)) != nullptr) {
        return base::required_json<nlohmann::json>(policy::value_of(given.item.substr(2), given.text));
    }
    auto const value = base::parsed_json<nlohmann::json>(given.text);
    return value.is_discarded() ? nlohmann::json(given.text) : value;
}

std::span<NamedKind const> named_kinds()
{
    return k_named_kinds;
}

NamedKind const* find_kind(std::string word)
{
    std::ranges::transform(word, word.begin(),
                           [](unsigned char c) { return static_cast<char>(c == '_' ? '-' : std::tolower(c)); });
    word.erase(word.size() - (word.ends_with('s') ? 1 : 0));
    auto const* const found = std::ranges::find(k_named_kinds, word, &NamedKind::word);
    return found == k_named_kinds.end() ? nullptr : found;
}

NamedKind const& kind_named(std::string const& word)
{
    if (auto const* const kind = find_kind(word)) {
        return *kind;
    }
    std::vector<std::string> words;
    std::ranges::transform(k_named_kinds, std::back_inserter(words),
                           [](NamedKind const& one) { return std::string(one.word); });
    throw Error(ExitCode::usage, fmt::format("unknown kind \"{}\"", word),
                word.starts_with("polic")
                    ? "Policies have their own commands: " + base::command("rmqha policy --help")
                    : fmt::format("Kinds: {}.{}", fmt::join(words, ", "), base::did_you_mean(word, words)));
}

std::vector<Assignment> parse_assignments(NamedKind const& kind, std::vector<std::string> const& words)
{
    std::vector<Assignment> assignments;
    std::map<std::string, std::string> files; // a pipe can be read only once
    for (auto const& word : words) {
        auto& given = assignments.emplace_back(parse_assignment(kind, word));
        given.from_file = given.member->type == Type::any && given.text.starts_with('@');
        if (given.from_file) {
            auto& text = files[given.text];
            given.text = text = text.empty() ? value_in_file(given.text.substr(1)) : text;
        } else if (secrecy_in(given) == base::Secrecy::password) {
            throw Error(ExitCode::usage,
                        given.key() + ": other users of this machine could read a password on the command line",
                        fmt::format("Write the value into a file, and give {}=@FILE.", given.key()));
        }
    }
    return assignments;
}

} // namespace rmqha::setup
