#include "base/error.hpp"
#include "setup/form.hpp"
#include "setup/secrets.hpp"
#include "setup/setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace rmqha::setup {
namespace {

/// What is wanted of one object so far.
struct Entry {
    Fields fields;
    std::string place;
    Secrets secrets;
};
using Entries = std::map<Identity, Entry>;

/// How a field is shown in a message; secrets are not.
std::string shown(std::string const& field, std::string const& value, Secrets const& secrets)
{
    bool const secret = base::secrecy_of(field) != base::Secrecy::none || field == "password_command";
    return secret ? "another value" : masked_value(value, secrets);
}

void add(Entries& entries, Identity const& id, Wanted const& wanted)
{
    auto& there = entries.try_emplace(id, Entry{{}, wanted.place, {}}).first->second;
    there.secrets.insert(wanted.object.secrets.begin(), wanted.object.secrets.end());
    for (auto const& [name, value] : wanted.object.fields) {
        auto const [found, is_new] = there.fields.emplace(name, value);
        if (!is_new && found->second != value) {
            throw base::Error(base::ExitCode::data,
                              fmt::format("{}: {} {} contradicts {}, which has {}", wanted.place, name,
                                          shown(name, value, there.secrets), there.place,
                                          shown(name, found->second, there.secrets)),
                              "Remove one of them.");
        }
    }
}

/// Takes both apart. Those that come by a pattern give way: of vhosts each member, else the whole entry.
std::vector<Object> objects_of(Entries& exact, Entries& by_pattern)
{
    for (auto& [id, entry] : by_pattern) {
        auto const found = exact.find(id);
        if (found == exact.end()) {
            exact.emplace(id, std::move(entry));
        } else if (id.kind == Kind::vhost) {
            found->second.fields.merge(entry.fields);
            found->second.secrets.merge(entry.secrets);
        }
    }
    std::vector<Object> objects;
    objects.reserve(exact.size());
    for (auto& [id, entry] : exact) {
        for (auto const& member : form_of(id.kind).members) {
            if (!member.identifies && !member.standard.empty()) {
                entry.fields.emplace(member.name, member.standard);
            }
        }
        objects.push_back({.id = id, .fields = std::move(entry.fields), .secrets = std::move(entry.secrets)});
    }
    return objects;
}

policy::Desired expanded_policies(Setup const& setup, std::set<std::string> const& vhosts)
{
    if (setup.policies.empty()) {
        return {};
    }
    return policy::expanded({.policies = setup.policies, .vhosts = {}}, {vhosts.begin(), vhosts.end()});
}

} // namespace

Desired expanded(Setup const& setup, std::set<std::string> const& vhosts)
{
    auto all = vhosts;
    all.insert(setup.vhosts.begin(), setup.vhosts.end());
    Entries exact;
    Entries by_pattern;
    Desired desired{.vhosts = setup.vhosts, .kinds = setup.kinds, .has_policies = setup.has_policies};
    for (auto const& wanted : setup.objects) {
        auto id = wanted.object.id;
        if (!wanted.vhosts) {
            add(exact, id, wanted);
            desired.places.emplace(id.kind, id.vhost);
            continue;
        }
        policy::Pattern const pattern(*wanted.vhosts);
        for (auto const& vhost : all) {
            if (pattern.matches(vhost)) {
                id.vhost = vhost;
                add(by_pattern, id, wanted);
            }
        }
    }
    desired.objects = objects_of(exact, by_pattern);
    desired.policies = expanded_policies(setup, all);
    auto named = setup.vhosts;
    for (auto const& wanted : setup.policies) {
        if (!wanted.vhosts) {
            named.insert(wanted.policy.vhost);
        }
    }
    desired.pruned_policies.assign(named.begin(), named.end());
    named.insert(desired.policies.vhosts.begin(), desired.policies.vhosts.end());
    desired.policies.vhosts.assign(named.begin(), named.end());
    return desired;
}

void resolve_queue_types(Desired& state)
{
    for (auto& object : state.objects) {
        if (object.id.kind != Kind::queue || object.fields.contains("type")) {
            continue;
        }
        auto const* const vhost = find_object(state.objects, {.kind = Kind::vhost, .vhost = object.id.vhost});
        bool const inherits = vhost != nullptr && vhost->fields.contains("default_queue_type") &&
                              field_of(object, "durable") == "true" && field_of(object, "auto_delete") == "false";
        object.fields["type"] = inherits ? field_of(*vhost, "default_queue_type") : "\"classic\"";
    }
}

void require_vhosts(std::set<std::string> const& wanted, std::set<std::string> const& known)
{
    for (auto const& vhost : wanted) {
        if (!known.contains(vhost)) {
            base::fail(base::ExitCode::no, "vhost \"{}\": no such vhost", vhost);
        }
    }
}

void keep_vhosts(Desired& state, std::set<std::string> const& vhosts)
{
    std::erase_if(state.objects, [&](Object const& one) { return !vhosts.contains(one.id.vhost); });
    policy::keep_vhosts(state.policies, vhosts);
    auto const is_other = [&](std::string const& vhost) { return !vhosts.contains(vhost); };
    std::erase_if(state.vhosts, is_other);
    std::erase_if(state.pruned_policies, is_other);
    std::erase_if(state.places, [&](auto const& place) { return is_other(place.second); });
    for (auto const kind : {Kind::vhost, Kind::user, Kind::global_parameter}) {
        state.kinds.erase(kind);
    }
    state.is_partial = true;
}

std::set<std::string> vhosts_of(Desired const& state)
{
    std::set<std::string> vhosts;
    for (auto const& object : state.objects) {
        if (object.id.kind == Kind::vhost) {
            vhosts.insert(object.id.vhost);
        }
    }
    return vhosts;
}

} // namespace rmqha::setup
