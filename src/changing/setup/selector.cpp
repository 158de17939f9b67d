#include "setup/selector.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "base/not_found.hpp"
#include "base/shell.hpp"
#include "setup/entry.hpp"
#include "setup/ownership.hpp"
#include "setup/pruning.hpp"
#include "setup/secrets.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>

namespace rmqha::setup {
namespace {

using base::Error;
using base::ExitCode;
using nlohmann::json;

/// An empty value clears these. For a permission it denies everything.
constexpr std::array<std::string_view, 6> k_may_be_empty{"tags",  "description", "configure",
                                                         "write", "read",        "routing_key"};

/// Throws Error(usage) for an assignment that would change another object than the named one, or whose empty value has
/// no meaning.
void check_assignment(Selector const& selector, Assignment const& given)
{
    auto const& name = given.member->name;
    if ((name == name_key(selector.kind.kind) && given.text != selector.name) ||
        (name == "component" && !selector.kind.component.empty() && given.text != selector.kind.component)) {
        throw Error(ExitCode::usage,
                    fmt::format(R"({}={}: names another object than {} "{}")", name, given.text, selector.kind.word,
                                selector.name.value_or("")),
                    "Objects cannot be renamed. Create the new one, then delete the old one.");
    }
    bool const may_be_empty =
        !given.item.empty() || name.starts_with("password") || std::ranges::count(k_may_be_empty, name) > 0;
    if (given.text.empty() && !may_be_empty) {
        throw Error(ExitCode::usage, fmt::format("{}: the value is empty", name), base::k_unset_variable_hint);
    }
}

/// Throws Error(usage) for what the broker keeps among these objects, but is managed in another way.
void check_identity(Identity const& id)
{
    auto const& first = id.names.empty() ? id.vhost : id.names.front();
    base::Advice const hint =
        id.kind == Kind::parameter && first == "vhost-limits"
            ? "Use: " + base::command("rmqha setup set limits VHOST KEY=VALUE")
        : id.kind == Kind::parameter && first == "operator_policy"
            ? "Use: " + base::command("rmqha policy set --operator")
        : id.kind == Kind::exchange && is_of_broker(id) ? R"(Names that begin with "amq." are the broker's.)"
        : id.kind == Kind::global_parameter && is_own_parameter(first) && !first.starts_with("cluster_")
            ? "The broker sets it itself."
            : "";
    if (!hint.empty()) {
        throw Error(ExitCode::usage, title_of(id) + ": cannot be set with this command", hint);
    }
}

/// With the assignments made in it.
json entry_of(Selector const& selector, json entry)
{
    entry[name_key(selector.kind.kind)] = selector.name.value_or("");
    if (!selector.kind.component.empty()) {
        entry["component"] = selector.kind.component;
    }
    for (auto const& given : selector.assignments) {
        check_assignment(selector, given);
        auto& member = entry[std::string(given.member->name)];
        if (given.item.empty()) {
            member = assigned_value(given);
            continue;
        }
        member = member.is_object() ? member : json::object();
        if (given.text.empty() && given.item != "x-dead-letter-exchange") { // there it is the default exchange
            member.erase(given.item);
        } else {
            member[given.item] = assigned_value(given);
        }
    }
    return entry;
}

bool is_selected(Selector const& selector, Object const& object)
{
    auto const& [kind, vhost, names] = object.id;
    bool const has_vhost = kind != Kind::vhost && !vhost.empty();
    if (kind != selector.kind.kind || (has_vhost && selector.vhost && vhost != *selector.vhost) ||
        (!selector.kind.component.empty() && names.front() != selector.kind.component)) {
        return false;
    }
    auto const entry = base::required_json<json>(base::json_text(shown_entry(object)));
    auto const holds = [&entry](Assignment const& one) {
        auto const member = entry.value(std::string(one.member->name), json());
        if (one.member->type == Type::texts) {
            return std::count(member.begin(), member.end(), json(one.text)) > 0;
        }
        return (one.item.empty() || !member.is_object() ? member : member.value(one.item, json())) ==
               assigned_value(one);
    };
    return (!selector.name || entry.at(name_key(kind)) == *selector.name) &&
           std::ranges::all_of(selector.assignments, holds);
}

bool is_shown(Member const& member)
{
    return !member.name.contains("password") && member.name != "hashing_algorithm" && member.name != "properties_key";
}

} // namespace

void check_selector(Selector const& selector)
{
    auto const name = selector.name.value_or("");
    auto const key = name.substr(0, name.find('='));
    auto const own_key = name_key(selector.kind.kind);
    bool const is_key = key == own_key || key.starts_with("x-") ||
                        std::ranges::contains(assignable_keys(selector.kind) | std::views::keys, key);
    if (key != name && is_key && !std::ranges::contains(selector.assignments, own_key, &Assignment::key)) {
        throw Error(
            ExitCode::usage, fmt::format(R"(expected the NAME of the {}, got "{}=")", selector.kind.word, key),
            fmt::format("Give the {0} first, without \"{0}=\". If it has an equals sign, repeat it as {0}=NAME.",
                        own_key));
    }
    std::map<std::pair<Member const*, std::string>, std::string> values;
    for (auto const& given : selector.assignments) {
        if (values.emplace(std::pair(given.member, given.item), given.text).first->second != given.text) {
            throw Error(ExitCode::usage, given.key() + ": given twice, with different values",
                        given.member->type == Type::texts ? "Separate several by commas." : "Give it once.");
        }
        if (given.member->type == Type::any && given.text.starts_with('{') && assigned_value(given).is_string()) {
            throw Error(ExitCode::usage, given.key() + ": not valid JSON",
                        "Correct it. For text that begins with a brace, write a JSON string, in double quotes.");
        }
    }
}

void require_identifying(Selector const& selector)
{
    for (auto const& given : selector.assignments) {
        if (!given.member->identifies) {
            auto const name = selector.name.value_or("");
            throw Error(ExitCode::usage, fmt::format("{}: does not identify the {}", given.key(), selector.kind.word),
                        base::advice("To delete all of it: {}\nTo change the field: {}",
                                     base::command("rmqha setup delete {} {name}", selector.kind.word, name),
                                     base::command("rmqha setup set {} {name} {}=VALUE", selector.kind.word, name,
                                                   given.key())));
        }
    }
}

std::vector<std::string> shown_keys(Kind kind)
{
    auto const& form = form_of(kind);
    std::vector<std::string> keys(form.vhost.empty() ? 0 : 1, std::string(form.vhost));
    for (auto const& member : form.members) {
        if (is_shown(member)) {
            keys.emplace_back(member.name);
        }
    }
    return keys;
}

nlohmann::ordered_json shown_entry(Object const& object)
{
    using nlohmann::ordered_json;
    auto const& form = form_of(object.id.kind);
    auto entry = ordered_json::object();
    if (!form.vhost.empty()) {
        entry[std::string(form.vhost)] = object.id.vhost;
    }
    auto name = object.id.names.begin();
    for (auto const& member : form.members) {
        std::string const key(member.name);
        auto const& field = field_of(object, key);
        if (member.identifies) {
            entry[key] = member.type == Type::text ? ordered_json(*name) : base::required_json<ordered_json>(*name);
            ++name;
        } else if (!field.empty() && is_shown(member)) {
            entry[key] = base::required_json<ordered_json>(masked_value(field, object.secrets));
        }
    }
    return entry;
}

std::vector<Object const*> select(Selector const& selector, std::vector<Object> const& objects)
{
    std::vector<Object const*> selected;
    for (auto const& object : objects) {
        if (is_selected(selector, object)) {
            selected.push_back(&object);
        }
    }
    return selected;
}

Object const& select_one(Selector const& selector, Desired const& actual)
{
    auto const found = select(selector, actual.objects);
    if (found.size() == 1) {
        return *found.front();
    }
    auto const word = selector.kind.is_limits ? "vhost" : selector.kind.word;
    auto const subject = fmt::format("{} \"{}\"", word, selector.name.value_or(""));
    auto const list = base::command("rmqha setup list {}s", word);
    if (!found.empty()) {
        throw Error(ExitCode::usage, fmt::format("{}: {} objects match", subject, found.size()),
                    "Add KEY=VALUE to choose one. To see them: " +
                        base::command("rmqha setup list {}s {name}", word, selector.name.value_or("")));
    }
    if (!selector.assignments.empty() &&
        !select({selector.kind, selector.vhost, selector.name}, actual.objects).empty()) {
        base::NotFound const other(ExitCode::no, subject + ": its fields do not have the given values",
                                   base::advice("See `{}`.", list));
        if (std::ranges::all_of(selector.assignments, [](auto const& one) { return one.member->identifies; })) {
            throw base::NotFound(other);
        }
        throw Error(other); // it exists, and is not as expected
    }
    if (auto const theirs = select(selector, actual.unmanaged); !theirs.empty()) {
        throw Error(ExitCode::no,
                    title_of(theirs.front()->id) + ": belongs to the broker, a client, a plugin or a pair of sites");
    }
    throw base::NotFound(ExitCode::no,
                         fmt::format("{}: no such {}{}", subject, word,
                                     form_of(selector.kind.kind).vhost == "vhost"
                                         ? fmt::format(" in vhost \"{}\"", selector.vhost.value_or(""))
                                         : ""),
                         base::advice("See `{}`.", list));
}

Wanted assigned(Selector const& selector, Desired const& actual)
{
    auto const& form = form_of(selector.kind.kind);
    auto const read = [&](json const& entry) {
        std::vector<std::string> notes;
        return read_entry(entry_of(selector, entry), form,
                          fmt::format("{} \"{}\"", selector.kind.word, selector.name.value_or("")),
                          {.vhost = selector.vhost.value_or("/"), .patterns = false}, notes);
    };
    auto kept = json::object();
    if (form.members.back().type == Type::any) {
        kept["value"] = json::object();
    }
    auto const id = read(kept).object.id;
    check_identity(id);
    auto const* const existing = find_anywhere(actual, id);
    for (auto const& member : form.members) { // the plan keeps the others by itself
        if (existing != nullptr && existing->fields.contains(member.name) &&
            (is_table(member) || !member.standard.empty())) {
            kept[std::string(member.name)] = base::required_json<json>(field_of(*existing, member.name));
        }
    }
    auto wanted = read(kept);
    if (wanted.object.fields.contains("value")) {
        mark_secrets(entry_of(selector, kept), wanted.object.secrets);
    }
    return wanted;
}

Wanted creator_permission(std::string const& vhost, std::string const& user)
{
    auto const& kind = kind_named("permission");
    return assigned({kind, vhost, user, parse_assignments(kind, {"configure=.*", "write=.*", "read=.*"})}, {});
}

std::vector<std::string> doubts_about(Selector const& selector, Object const& object, Desired const& actual)
{
    std::vector<std::string> doubts;
    auto const* const existing = find_anywhere(actual, object.id);
    for (auto const& given : selector.assignments) {
        if (secrecy_in(given) == base::Secrecy::certain) {
            doubts.push_back(fmt::format(
                "{0}: other users of this machine can see it on the command line; give {0}=@FILE", given.key()));
        } else if (given.key() == "password_hash" && given.text.empty() && existing != nullptr &&
                   !text_of(*existing, "password_hash").empty()) {
            doubts.emplace_back("password_hash is empty: the user can no longer log in with a password");
        } else if (!given.item.empty() && given.text.empty() && existing == nullptr &&
                   given.item != "x-dead-letter-exchange") {
            doubts.push_back(fmt::format("{} is empty, so it is not set", given.item));
        }
    }
    std::ranges::move(doubts_about(object, actual), std::back_inserter(doubts));
    return doubts;
}

std::vector<std::string> doubts_about(Object const& object, Desired const& actual)
{
    std::vector<std::string> doubts;
    auto const* const existing = find_anywhere(actual, object.id);
    if (auto const type = text_of(object, "default_queue_type");
        !type.empty() && existing != nullptr && type != text_of(*existing, "default_queue_type") &&
        std::ranges::any_of(actual.objects, [&](Object const& one) {
            return one.id.kind == Kind::queue && one.id.vhost == object.id.vhost && text_of(one, "type") != type;
        })) {
        doubts.push_back(fmt::format("the vhost has queues that are not of type {}: a client that declares one again "
                                     "without x-queue-type may be refused",
                                     type));
    }
    return doubts;
}

} // namespace rmqha::setup
