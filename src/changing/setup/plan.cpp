#include "setup/plan.hpp"

#include "base/advice.hpp"
#include "base/encoding.hpp"
#include "base/json.hpp"
#include "base/spelling.hpp"
#include "management/password.hpp"
#include "release/features.hpp"
#include "setup/form.hpp"
#include "setup/ownership.hpp"
#include "setup/pruning.hpp"
#include "setup/secrets.hpp"
#include "setup/topologies.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <iterator>

namespace rmqha::setup {
namespace {

/// The broker quotes a URI that it cannot parse, with its password, in its answer and in its log.
bool has_unreadable_uri(Object const& link)
{
    auto const is_unreadable = [](nlohmann::json const& item) {
        auto const uri = item.is_string() ? item.get<std::string>() : "";
        auto const breaks_it = [&uri](base::SecretSpan const& span) {
            auto const password = uri.substr(span.begin, span.end - span.begin);
            bool const may_be_port =
                password.find('/') > 0 && password.find_first_not_of("0123456789") == password.find('/');
            return span.secrecy == base::Secrecy::password && uri.find('?') >= span.begin &&
                   password.find_first_of("/?# ") != std::string::npos && !may_be_port;
        };
        return uri.contains("://") ? std::ranges::any_of(base::secrets_in_urls(uri), breaks_it) : uri.contains('@');
    };
    auto const value = base::required_json<nlohmann::json>(field_of(link, "value"));
    return std::ranges::any_of(std::array{"uri", "src-uri", "dest-uri"}, [&](char const* key) {
        return value.contains(key) && std::any_of(value[key].begin(), value[key].end(), is_unreadable);
    });
}

/// Compares objects one by one.
class Planner {
public:
    Planner(Desired const& desired, Desired const& actual, PlanOptions const& options)
        : m_desired(desired),
          m_actual(actual),
          m_options(options),
          m_version(release::version_or_newest(options.version))
    {
    }

    Plan plan()
    {
        for (auto const& wanted : m_desired.objects) {
            auto object = supported(wanted);
            bool const has_command = object.fields.erase("password_command") > 0; // a preview has not run it
            if (auto const* const there = find_anywhere(m_actual, wanted.id)) {
                compare(*there, std::move(object));
            } else if (m_options.requires_passwords && wanted.id.kind == Kind::user && !has_command &&
                       !object.fields.contains("password_hash")) {
                m_plan.obstacles.push_back({title_of(wanted.id), "a new user needs a password",
                                            "Give its password_file, or apply a backup or an export with "
                                            "--password-hashes. For no password, give an empty password_hash."});
            } else if (auto const obstacle = missing_for(object)) {
                m_plan.obstacles.push_back(*obstacle);
            } else {
                m_plan.changes.push_back({.action = Action::make, .after = std::move(object)});
            }
        }
        prune(m_desired, m_actual, m_options, m_plan);
        m_plan.lost = lost_with(m_plan.changes, m_desired, m_actual);
        return std::move(m_plan);
    }

private:
    /// Without what this broker has not got, which is told.
    Object supported(Object object)
    {
        struct Setting {
            char const* name;
            release::Feature feature;
            char const* otherwise; ///< what older versions do anyway
            char const* release;
            char const* way;
        };
        constexpr std::array k_settings{Setting{"default_queue_type", release::Feature::vhost_default_queue_type,
                                                "\"classic\"", "3.11", "Give each queue its type instead."},
                                        Setting{"protected_from_deletion", release::Feature::vhost_deletion_protection,
                                                "false", "4.0.6", "Remove it from the file."}};
        for (auto const& setting : k_settings) {
            auto const found = object.fields.find(setting.name);
            if (found == object.fields.end() || has(m_version, setting.feature)) {
                continue;
            }
            if (found->second != setting.otherwise) {
                m_plan.obstacles.push_back({title_of(object.id),
                                            fmt::format("{} requires RabbitMQ {}", setting.name, setting.release),
                                            setting.way});
            }
            object.fields.erase(found);
        }
        return object;
    }

    void compare(Object const& there, Object wanted)
    {
        auto fields = masked_differences(there, wanted);
        if (fields.empty() || there.id.kind == Kind::binding) { // it has nothing but its identity
            ++m_plan.unchanged;
            return;
        }
        bool const declared = there.id.kind == Kind::exchange || there.id.kind == Kind::queue;
        if (declared && !m_options.replace) {
            m_plan.obstacles.push_back({title_of(there.id), unchangeable(fields),
                                        there.id.kind == Kind::queue
                                            ? way_to_change_queue(fields)
                                            : "Use --replace to delete it and declare it again, with its bindings."});
            return;
        }
        bool const about_limits =
            std::ranges::all_of(fields, [](FieldChange const& field) { return field.name.starts_with("limits"); });
        if (there.id.kind == Kind::vhost && !release::has(m_version, release::Feature::vhost_metadata_updates) &&
            !about_limits) {
            m_plan.obstacles.push_back({title_of(there.id), unchangeable(fields), "This requires RabbitMQ 3.10."});
            return;
        }
        if (there.id.kind == Kind::user && there.id.names.front() == m_options.user && !about_limits) {
            m_plan.obstacles.push_back({title_of(there.id), "is logged in, so its password and tags stay as they are",
                                        "Change it as another administrator."});
            return;
        }
        if (auto const obstacle = missing_for(wanted)) {
            m_plan.obstacles.push_back(*obstacle);
            return;
        }
        // What the file does not have stays as it is.
        wanted.fields.insert(there.fields.begin(), there.fields.end());
        if (there.id.kind == Kind::user && !wanted.fields.contains("password_hash")) {
            m_plan.obstacles.push_back({title_of(there.id),
                                        "the broker does not report its password_hash, so a change would erase it",
                                        "Give its password, too."});
            return;
        }
        m_plan.changes.push_back({.action = declared ? Action::replace : Action::change,
                                  .before = there,
                                  .after = std::move(wanted),
                                  .fields = std::move(fields)});
    }

    static base::Advice way_to_change_queue(std::vector<FieldChange> const& fields)
    {
        bool const migrates = std::ranges::any_of(fields, [](FieldChange const& field) {
            return field.name == "type" && field.before == R"("classic")" && field.after == R"("quorum")";
        });
        return migrates ? base::advice("Use {} to keep its messages, or --replace to delete them with the queue.",
                                       base::command("rmqha queue migrate"))
                        : base::advice("--replace deletes the queue with its messages. To keep them, first use {}.",
                                       base::command("rmqha queue move"));
    }

    static std::string unchangeable(std::vector<FieldChange> const& fields)
    {
        std::vector<std::string> parts;
        std::ranges::transform(fields, std::back_inserter(parts), [](FieldChange const& field) {
            return fmt::format("{} {} -> {}", field.name, field.before.empty() ? "unset" : field.before,
                               field.after.empty() ? "unset" : field.after);
        });
        return fmt::format("cannot be changed: {}", fmt::join(parts, ", "));
    }

    bool exists(Identity const& id) const
    {
        return find_anywhere(m_actual, id) != nullptr || find_object(m_desired.objects, id) != nullptr;
    }

    bool has_exchange(std::string const& vhost, std::string const& name) const
    {
        return name.empty() || name.starts_with("amq.") ||
               exists({.kind = Kind::exchange, .vhost = vhost, .names = {name}});
    }

    /// What it needs and nobody has, or will have after this plan.
    std::optional<Obstacle> missing_for(Object const& object) const
    {
        auto const& id = object.id;
        auto const lacking = [&id](std::string const& what) {
            return Obstacle{title_of(id), "no such " + what, "Create it too, or correct the name."};
        };
        if (id.kind != Kind::vhost && !id.vhost.empty() && !exists({.kind = Kind::vhost, .vhost = id.vhost})) {
            return lacking(fmt::format("vhost \"{}\"", id.vhost));
        }
        if ((id.kind == Kind::permission || id.kind == Kind::topic_permission) &&
            !exists({.kind = Kind::user, .names = {id.names[0]}})) {
            return lacking(fmt::format("user \"{}\"{}", id.names[0], nearest_user(id.names[0])));
        }
        if (id.kind == Kind::user) {
            auto const hash = object.fields.find("password_hash");
            if (hash != object.fields.end() &&
                !base::from_base64(base::required_json<nlohmann::json>(hash->second).get<std::string>())) {
                return Obstacle{title_of(id), "its password_hash is not Base64",
                                "Export it again, or give a password."};
            }
        }
        if (id.kind == Kind::parameter && has_unreadable_uri(object)) {
            return Obstacle{title_of(id), "its URI is not valid",
                            "Write amqp://USER:PASSWORD@HOST, and percent-encode the password: %2F for /, %3F for ?, "
                            "%23 for # and %20 for a space."};
        }
        if (id.kind != Kind::binding) {
            return std::nullopt;
        }
        if (!has_exchange(id.vhost, id.names[0])) {
            return lacking(fmt::format("exchange \"{}\"", id.names[0]));
        }
        bool const to_queue = id.names[1] == "queue";
        bool const found = to_queue ? exists({.kind = Kind::queue, .vhost = id.vhost, .names = {id.names[2]}})
                                    : has_exchange(id.vhost, id.names[2]);
        return found ? std::nullopt : std::optional(lacking(fmt::format("{} \"{}\"", id.names[1], id.names[2])));
    }

    std::string nearest_user(std::string const& name) const
    {
        std::vector<std::string> known;
        for (auto const* const state : {&m_actual, &m_desired}) {
            for (auto const& object : state->objects) {
                if (object.id.kind == Kind::user) {
                    known.push_back(object.id.names.front());
                } else if (object.id.kind > Kind::user) {
                    break;
                }
            }
        }
        auto const nearest = base::nearest_word(name, known);
        return nearest ? fmt::format(" (did you mean \"{}\"?)", *nearest) : "";
    }

    Desired const& m_desired;
    Desired const& m_actual;
    PlanOptions const& m_options;
    release::Version m_version;
    Plan m_plan;
};

std::optional<std::uint64_t> count(std::optional<Usage::Counts> const& counts, std::string const& name)
{
    if (!counts) {
        return std::nullopt;
    }
    auto const found = counts->find(name);
    return found == counts->end() ? 0 : found->second;
}

/// Whether the user has agreed to `open`, which is about the same object as `planned`.
bool is_covered_by(Change const& open, Change const& planned)
{
    return open.action == planned.action || (!is_deletion(open) && planned.action != Action::remove);
}

/// A plugin's hash cannot be compared with a password, but one that has changed shows that it was set.
bool is_password_set(Change const& open, Change const& planned)
{
    management::User const stored{.password_hash = text_of(open.before, "password_hash"),
                                  .hashing = text_of(open.before, "hashing_algorithm")};
    return open.fields.size() == 1 && !open.after.new_password.empty() && !stored.password_hash.empty() &&
           !management::has_password(stored, open.after.new_password).has_value() &&
           stored.password_hash != text_of(planned.before, "password_hash");
}

} // namespace

Identity const& subject(Change const& change)
{
    return change.action == Action::remove ? change.before.id : change.after.id;
}

bool is_deletion(Change const& change)
{
    return change.action == Action::remove || change.action == Action::replace;
}

std::vector<Object> lost_with(std::vector<Change> const& changes, Desired const& desired, Desired const& actual)
{
    std::set<Identity> replaced;
    std::set<Identity> removed;
    std::set<Identity> handled;
    for (auto const& change : changes) {
        if (change.action != Action::make) {
            handled.insert(subject(change));
        }
        if (is_deletion(change)) {
            (change.action == Action::replace ? replaced : removed).insert(subject(change));
        }
    }
    if (replaced.empty() && removed.empty()) {
        return {};
    }
    auto deleted = removed;
    deleted.insert(replaced.begin(), replaced.end());
    auto returning = auto_deleted(actual, replaced);
    for (auto const& id : auto_deleted(actual, deleted)) {
        if (find_object(desired.objects, id) != nullptr) {
            returning.insert(id);
        }
    }
    returning.merge(replaced);
    auto const any = [](std::vector<Identity> const& needs, std::set<Identity> const& ids) {
        return std::ranges::any_of(needs, [&ids](Identity const& need) { return ids.contains(need); });
    };
    std::vector<Object> lost;
    for (auto const* const objects : {&actual.objects, &actual.unmanaged}) {
        std::ranges::copy_if(*objects, std::back_inserter(lost), [&](Object const& object) {
            auto const needs = needs_of(object.id);
            return (returning.contains(object.id) || any(needs, returning)) && !handled.contains(object.id) &&
                   !any(needs, removed) && !any(owners_of(object.id), removed);
        });
    }
    return lost;
}

Plan plan_of(Desired const& desired, Desired const& actual, PlanOptions const& options)
{
    return Planner(desired, actual, options).plan();
}

Plan rest_of(Plan const& first, Plan left, Desired const& actual)
{
    std::map<Identity, Change const*> planned;
    for (auto const& change : first.changes) {
        planned[subject(change)] = &change;
    }
    std::set<std::string> known;
    std::ranges::transform(first.obstacles, std::inserter(known, known.end()), &Obstacle::object);
    Plan rest;
    std::set<Identity> lost;
    for (auto const& object : first.lost) {
        auto const will_exist = [&](Identity const& id) { // a client may have left with its queue
            return find_anywhere(actual, id) != nullptr || planned.contains(id) || lost.contains(id) ||
                   (id.kind == Kind::exchange && is_of_broker(id));
        };
        if (find_anywhere(actual, object.id) == nullptr && std::ranges::all_of(needs_of(object.id), will_exist)) {
            lost.insert(object.id);
            rest.lost.push_back(object);
        }
    }
    for (auto& change : left.changes) {
        auto const found = planned.find(subject(change));
        if (found != planned.end() && is_password_set(change, *found->second)) {
            continue;
        }
        if (found != planned.end() && is_covered_by(change, *found->second)) {
            change.messages = found->second->messages;
            if (change.action == Action::make && found->second->action == Action::replace) {
                change.after = found->second->after; // with what it keeps of the old one
            }
            rest.changes.push_back(std::move(change));
        } else if (change.action != Action::remove && !lost.contains(subject(change))) {
            rest.obstacles.push_back({title_of(subject(change)), k_changed_meanwhile});
        }
    }
    for (auto& obstacle : left.obstacles) {
        if (!known.contains(obstacle.object)) {
            obstacle.reason = fmt::format("{} ({})", k_changed_meanwhile, obstacle.reason);
            rest.obstacles.push_back(std::move(obstacle));
        }
    }
    return rest;
}

void add_usage(Plan& plan, Usage const& usage)
{
    for (auto& change : plan.changes) {
        if (change.closes_connections && usage.by_login) {
            auto const found = usage.by_login->find({subject(change).vhost, subject(change).names.front()});
            change.connections = found == usage.by_login->end() ? 0 : found->second;
        }
        if (!is_deletion(change)) {
            continue;
        }
        auto const& id = change.before.id;
        if (id.kind == Kind::queue && usage.consumers) {
            if (auto const found = usage.consumers->find({id.vhost, id.names.front()});
                found != usage.consumers->end()) {
                change.connections = found->second;
            }
        } else if (id.kind == Kind::user) {
            change.connections = count(usage.by_user, id.names.front());
        } else if (id.kind == Kind::vhost) {
            change.connections = count(usage.by_vhost, id.vhost);
        }
    }
}

} // namespace rmqha::setup
