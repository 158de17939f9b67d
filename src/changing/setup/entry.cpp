#include "setup/entry.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "base/spelling.hpp"
#include "config/home_path.hpp"
#include "policy/export.hpp"
#include "policy/key.hpp"
#include "policy/members.hpp"
#include "setup/arguments.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <filesystem>

namespace rmqha::setup {
namespace {

using base::Error;
using base::ExitCode;
using nlohmann::json;

void lift(json& entry, json const& inner, char const* name)
{
    if (!entry.contains(name) && inner.contains(name)) {
        entry[name] = inner[name];
    }
}

/// Some versions export "rabbit_quorum_queue", or nothing between the quotes.
void normalise_queue_type(json& vhost, std::string const& type)
{
    constexpr std::string_view k_begin = "rabbit_";
    constexpr std::string_view k_end = "_queue";
    if (type.empty()) {
        vhost.erase("default_queue_type");
    } else if (type.starts_with(k_begin) && type.ends_with(k_end) && type.size() > k_begin.size() + k_end.size()) {
        vhost["default_queue_type"] = type.substr(k_begin.size(), type.size() - k_begin.size() - k_end.size());
    }
}

void lift_metadata(json& entry)
{
    if (auto const metadata = entry.find("metadata"); metadata != entry.end()) {
        auto const inner = *metadata;
        entry.erase(metadata);
        if (inner.is_object()) {
            for (auto const* const name : {"description", "tags", "default_queue_type", "protected_from_deletion"}) {
                lift(entry, inner, name);
            }
        }
    }
    entry.erase("tracing");
    for (auto const* const name : {"description", "default_queue_type"}) { // as Erlang says that there is none
        if (auto const found = entry.find(name); found != entry.end() && *found == "undefined") {
            entry.erase(found);
        }
    }
    if (auto const type = entry.find("default_queue_type"); type != entry.end() && type->is_string()) {
        normalise_queue_type(entry, type->get<std::string>());
    }
}

/// "a, b" as a list.
json split(std::string const& tags)
{
    auto list = json::array();
    for (std::size_t at = 0; at < tags.size();) {
        auto const end = std::min(tags.find(',', at), tags.size());
        auto const begin = std::min(tags.find_first_not_of(' ', at), end);
        if (begin < end) {
            list.push_back(tags.substr(begin, tags.find_last_not_of(' ', end - 1) + 1 - begin));
        }
        at = end + 1;
    }
    return list;
}

/// A queue's type is one of its arguments for RabbitMQ.
void take_type_from_arguments(json& entry)
{
    auto const arguments = entry.find("arguments");
    if (arguments == entry.end() || !arguments->is_object() || !arguments->contains("x-queue-type")) {
        return;
    }
    entry["type"] = (*arguments)["x-queue-type"];
    arguments->erase("x-queue-type");
}

/// 1e6 as 1000000.
void make_whole(json& value)
{
    if (value.is_number_float()) {
        value = base::required_json<json>(base::json_text(policy::number_json(value.get<double>())));
    } else if (value.is_structured()) {
        std::for_each(value.begin(), value.end(), make_whole);
    }
}

/// Those that the broker only accepts as integers. The others keep their type.
void make_arguments_whole(json& queue)
{
    auto const arguments = queue.find("arguments");
    if (arguments == queue.end() || !arguments->is_object()) {
        return;
    }
    for (auto const& [name, value] : arguments->items()) {
        if (name == "x-max-priority" || name.ends_with("-group-size") ||
            (name.starts_with("x-") && policy::find_key(name.substr(2)) != nullptr)) {
            make_whole(value);
        }
    }
}

/// As our own files have it.
void normalise(json& entry, Kind kind, bool strict)
{
    if (auto const tags = entry.find("tags"); tags != entry.end() && tags->is_string()) {
        *tags = split(tags->get<std::string>());
    }
    if (kind == Kind::vhost) {
        lift_metadata(entry);
    } else if (kind == Kind::queue) {
        take_type_from_arguments(entry);
        make_arguments_whole(entry);
    } else if (kind == Kind::parameter) {
        make_whole(entry);
    } else if (kind == Kind::user && !strict && entry.contains("password")) {
        entry["plain_text_password"] = entry["password"];
        entry.erase("password");
    }
}

[[noreturn]] void refuse(std::string const& place, Member const& member, char const* reason)
{
    base::fail(ExitCode::data, "{}: {}: {}", place, member.name, reason);
}

/// Without those that are none, as -1.
json limits_of(json const& value, Member const& member, std::string const& place)
{
    auto limits = json::object();
    for (auto const& [name, limit] : value.items()) {
        auto number = limit.is_string() ? base::parsed_json<json>(limit.get<std::string>()) : limit;
        make_whole(number);
        if (!number.is_number_integer()) {
            refuse(place, member, "must be whole numbers, such as { max-queues = 100 }");
        }
        if (number >= 0) {
            limits[name] = number;
        }
    }
    return limits;
}

void check_word(std::string const& word, Member const& member, std::string const& place)
{
    std::vector<std::string> words;
    for (std::size_t at = 0; at <= member.words.size();) {
        auto const end = std::min(member.words.find('|', at), member.words.size());
        words.emplace_back(member.words.substr(at, end - at));
        at = end + 1;
    }
    bool const is_of_plugin =
        member.name == "hashing_algorithm" && word.contains('_') && !base::nearest_word(word, words);
    if (!std::ranges::contains(words, word) && !is_of_plugin) {
        throw Error(ExitCode::data,
                    fmt::format("{}: {}: \"{}\" must be one of {}", place, member.name, word, fmt::join(words, ", ")),
                    fmt::format("Choose one of these.{}", base::did_you_mean(word, words)));
    }
}

json checked(json const& value, Member const& member, std::string const& place)
{
    switch (member.type) {
    case Type::text:
        if (!value.is_string()) {
            refuse(place, member, "not a string");
        }
        return value;
    case Type::truth:
        if (value == "true" || value == "false") {
            return value == "true";
        }
        if (!value.is_boolean()) {
            refuse(place, member, "not true or false");
        }
        return value;
    case Type::texts: {
        if (!value.is_array() || !std::ranges::all_of(value, [](json const& item) { return item.is_string(); })) {
            refuse(place, member, "not a list of strings");
        }
        auto sorted = value;
        std::sort(sorted.begin(), sorted.end());
        return sorted;
    }
    case Type::limits:
    case Type::arguments:
        if (value.is_array() && value.empty()) {
            return json::object(); // Erlang has one word for both
        }
        if (!value.is_object()) {
            refuse(place, member, "not a table of names and values");
        }
        return member.type == Type::limits ? limits_of(value, member, place) : value;
    case Type::any:
        break;
    }
    return value;
}

/// What identifies it is kept as plain text, if it is text.
std::string name_from(json const& value)
{
    return value.is_string() ? value.get<std::string>() : canonical(value);
}

void read_members(policy::Members& members, Form const& form, EntryOptions const& options, Wanted& wanted)
{
    auto const& place = members.place();
    for (auto const& member : form.members) {
        auto const* const found = members.find(std::string(member.name));
        bool const needed = member.identifies || member.type == Type::any;
        if (found == nullptr && member.standard.empty() && needed) {
            refuse(place, member, "missing");
        }
        if (found == nullptr && member.identifies) {
            wanted.object.id.names.push_back(name_from(base::required_json<json>(member.standard)));
        } else if (found != nullptr) {
            auto const value = checked(*found, member, place);
            if (!member.words.empty() && (options.checks_values || member.identifies)) {
                check_word(value.get<std::string>(), member, place);
            }
            if (member.identifies) {
                wanted.object.id.names.push_back(name_from(value));
            } else {
                wanted.object.fields[std::string(member.name)] = canonical(value);
            }
        }
    }
}

void read_vhost(policy::Members& members, Form const& form, EntryOptions const& options, Wanted& wanted)
{
    auto const name = std::string(form.vhost);
    auto const given = form.kind == Kind::vhost ? members.required(name) : members.text(name);
    if (!given && options.vhost.empty()) {
        throw Error(ExitCode::data, members.place() + ": no vhost given",
                    "Name it with --vhost: RabbitMQ 3 exports a single vhost without its name.");
    }
    auto& vhost = wanted.object.id.vhost;
    vhost = given.value_or(options.vhost);
    if (options.patterns) {
        wanted.vhosts = pattern_in(vhost);
    }
    bool const for_many =
        form.kind == Kind::vhost || form.kind == Kind::permission || form.kind == Kind::topic_permission;
    if (wanted.vhosts && !for_many) {
        throw Error(ExitCode::data,
                    fmt::format("{}: vhost \"{}\": no pattern is possible here", members.place(), vhost),
                    "Patterns are for permissions, policies and the settings of vhosts. Write \\* for a vhost with "
                    "a * in its name.");
    }
}

/// `is_rabbitmqs`: the entry has a member "password", as only RabbitMQ's definitions do.
void settle_password(Wanted& wanted, EntryOptions const& options, bool is_rabbitmqs)
{
    auto& fields = wanted.object.fields;
    std::vector<std::string> given;
    for (auto const* const name :
         {"password_file", "password_command", "password_variable", "plain_text_password", "password_hash"}) {
        if (fields.contains(name)) {
            given.emplace_back(name);
        }
    }
    if (given.size() > 1) {
        base::fail(ExitCode::data, "{}: give only one of {}", wanted.place, fmt::join(given, ", "));
    }
    // An empty hash is how RabbitMQ writes "no password", and its definitions may say so with an empty password.
    if (!given.empty() && text_of(wanted.object, given.front()).empty() && given.front() != "password_hash" &&
        (given.front() != "plain_text_password" || !is_rabbitmqs)) {
        throw Error(
            ExitCode::data, fmt::format("{}: {} is empty", wanted.place, given.front()),
            fmt::format("{} For a user without a password, give an empty password_hash.", base::k_unset_variable_hint));
    }
    if (options.definitions && fields.contains("password_command")) {
        throw Error(ExitCode::data, wanted.place + ": password_command: not run from definitions exported by RabbitMQ",
                    "RabbitMQ never writes this member. If you added it, move the user to a file of your own.");
    }
    if (auto const file = fields.find("password_file"); file != fields.end()) {
        auto const path =
            std::filesystem::path(config::with_home(base::required_json<json>(file->second).get<std::string>()));
        file->second = canonical((std::filesystem::path(options.folder) / path).string());
    }
}

} // namespace

std::optional<std::string> pattern_in(std::string& name)
{
    std::string plain;
    std::string pattern = "^";
    bool is_pattern = false;
    for (std::size_t at = 0; at < name.size(); ++at) {
        if (name[at] == '*') {
            is_pattern = true;
            pattern += "(?s:.*)";
            plain += '*';
            continue;
        }
        at += name.compare(at, 2, "\\*") == 0 ? 1U : 0U;
        auto const letter = static_cast<unsigned char>(name[at]);
        pattern += letter < 0x80 && std::isalnum(letter) == 0 ? "\\" : "";
        pattern += name[at];
        plain += name[at];
    }
    name = plain;
    return is_pattern ? std::optional(pattern + "\\z") : std::nullopt;
}

Wanted read_entry(json entry, Form const& form, std::string const& place, EntryOptions const& options,
                  std::vector<std::string>& notes)
{
    if (entry.is_string()) { // a name is all there is to say
        entry = {{"name", entry}};
    }
    Wanted wanted{.object = {.id = {.kind = form.kind}}, .place = place};
    bool const has_password_member = entry.contains("password");
    if (entry.is_object()) {
        normalise(entry, form.kind, options.strict);
    }
    if (form.kind == Kind::queue && options.checks_values && entry.is_object() &&
        entry.value("arguments", json()).is_object()) {
        for (auto const& [name, value] : entry["arguments"].items()) {
            value = queue_argument(name, value, place);
        }
    }
    if (form.kind == Kind::user && options.strict && has_password_member) {
        throw Error(ExitCode::data, place + ": password: not accepted in plain text",
                    "Use password_file, password_command, password_variable or password_hash. To keep it here for "
                    "everybody to read, name it plain_text_password.");
    }
    policy::Members members(entry, place);
    if (!form.vhost.empty()) {
        read_vhost(members, form, options, wanted);
    }
    read_members(members, form, options, wanted);
    if (options.strict) {
        members.refuse_others();
    } else if (!options.definitions) {
        std::vector<std::string> known(form.vhost.empty() ? 0 : 1, std::string(form.vhost));
        std::ranges::transform(form.members, std::back_inserter(known),
                               [](Member const& member) { return std::string(member.name); });
        for (auto const& name : members.others()) {
            if (auto const meant = base::did_you_mean(name, known); !meant.empty()) {
                throw Error(ExitCode::data, fmt::format("{}: unknown member \"{}\"", place, name), meant.substr(1));
            }
            notes.push_back(fmt::format("{}: ignoring unknown member \"{}\"", place, name));
        }
    }
    if (form.kind == Kind::user) {
        settle_password(wanted, options, has_password_member);
    }
    return wanted;
}

} // namespace rmqha::setup
