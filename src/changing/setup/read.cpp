#include "base/error.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"
#include "config/document.hpp"
#include "release/features.hpp"
#include "setup/binding_types.hpp"
#include "setup/entry.hpp"
#include "setup/export.hpp"
#include "setup/ownership.hpp"
#include "setup/reported_fields.hpp"
#include "setup/secrets.hpp"
#include "setup/setup.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <filesystem>
#include <functional>
#include <iterator>

namespace rmqha::setup {
namespace {

using base::Error;
using base::ExitCode;
using nlohmann::json;

config::FileKind const k_file_kind{.made_by = base::command("rmqha setup export"),
                                   .example = R"({"vhosts": [{"name": "shop"}], "queues": []})"};

/// A member that is text; else `otherwise`.
std::string text_in(json const& object, char const* name, std::string const& otherwise = "")
{
    auto const found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : otherwise;
}

/// The version that definitions were exported by; empty when they do not say so.
std::string version_in(json const& root)
{
    return text_in(root, "rabbitmq_version", text_in(root, "rabbit_version"));
}

/// Definitions of a single vhost have its own settings at the top, and name it once or not at all.
bool is_of_one_vhost(json const& root)
{
    return root.contains("original_vhost_name") ||
           text_in(root, "rabbitmq_definition_format") == "single_virtual_host" ||
           (!version_in(root).empty() && !root.contains("vhosts") && !root.contains("users"));
}

class Reader {
public:
    Reader(std::string const& text, ReadOptions const& options)
        : m_options(options),
          m_root(config::object_in_file(text, options.path, k_file_kind)),
          m_version(version_in(m_root))
    {
        options.checkpoint();
        m_lines = config::entry_lines(text, options.path);
        bool const toml = config::holds_toml(text, options.path);
        bool const is_pipe = options.path.starts_with("/dev/") || options.path.starts_with("/proc/");
        m_entries = {.folder = is_pipe ? "" : std::filesystem::path(options.path).parent_path().string(),
                     .vhost = options.default_vhost,
                     .patterns = m_version.empty(),
                     .strict = toml,
                     .definitions = !m_version.empty(),
                     .checks_values = m_version.empty() && !options.of_cluster};
        m_policies = {.path = options.path,
                      .default_vhost = options.default_vhost,
                      .vhost_given = options.vhost_given,
                      .allow_unknown = options.allow_unknown || !m_version.empty()};
    }

    Setup read()
    {
        if (m_root.contains(k_users_without_passwords) && !m_root.contains("users")) {
            m_root["users"] = std::move(m_root[k_users_without_passwords]);
            m_root.erase(k_users_without_passwords);
        }
        m_one_vhost = is_of_one_vhost(m_root);
        if (m_one_vhost) {
            take_vhost();
        } else if (auto const vhost = m_root.find("vhost"); vhost != m_root.end() && m_version.empty()) {
            take_default_vhost(*vhost);
        }
        check_root();
        for (auto const& form : forms()) {
            read_list(form);
        }
        if (m_one_vhost) {
            m_setup.kinds.erase(Kind::vhost); // they know of no others
        }
        read_policies();
        for (auto const& [vhost, count] : m_inheriting) {
            m_setup.notes.push_back(fmt::format(
                R"({}: no type is given for {} in vhost "{}"; new ones get its default type {}, as in RabbitMQ's own )"
                "import. For a classic queue, add x-queue-type to its arguments",
                m_options.path, base::counted(count, "queue"), vhost, m_default_types.at(vhost)));
        }
        m_setup.version = m_version;
        return std::move(m_setup);
    }

private:
    std::string place_of(std::string_view list, std::string_view word, std::size_t index) const
    {
        auto const lines = m_lines.find(list);
        auto const line = lines != m_lines.end() && index < lines->second.size() ? lines->second[index] : 0;
        return line == 0 ? fmt::format("{}: {} {}", m_options.path, word, index + 1)
                         : fmt::format("{}:{}: {} {}", m_options.path, line, word, index + 1);
    }

    json* list_of(std::string_view name)
    {
        auto const found = m_root.find(std::string(name));
        if (found == m_root.end() || found->is_null()) {
            return nullptr;
        }
        if (!found->is_array()) {
            throw Error(ExitCode::data, fmt::format("{}: {}: not a list", m_options.path, name),
                        m_entries.strict ? fmt::format("Begin each entry with [[{}]].", name) : "");
        }
        return &*found;
    }

    Secrets filled(json& entry, std::string const& place) const
    {
        return m_version.empty() ? fill_in(entry, m_options.variables, place) : Secrets{};
    }

    /// Fills in an entry's variables and hands its secrets to `read`, whose errors may quote them.
    void read_filled(json& entry, std::string const& place, std::function<void(Secrets const&)> const& read) const
    {
        m_options.checkpoint();
        auto const secrets = filled(entry, place);
        try {
            read(secrets);
        } catch (Error const& error) {
            std::string_view message = error.what();
            auto const kept = message.starts_with(place) ? place.size() : 0;
            throw Error(error.code(), place.substr(0, kept) + masked_text(std::string(message.substr(kept)), secrets),
                        error.hint());
        }
    }

    bool is_unfilled_link(json entry, std::string const& place) const
    {
        try {
            filled(entry, place);
            return false;
        } catch (Error const&) {
            return text_in(entry, "component") == "shovel" || text_in(entry, "component") == "federation-upstream";
        }
    }

    void take_default_vhost(json vhost)
    {
        filled(vhost, m_options.path + ": vhost");
        if (!vhost.is_string()) {
            base::fail(ExitCode::data, "{}: vhost: not a string", m_options.path);
        }
        m_entries.vhost = m_policies.default_vhost = vhost.get<std::string>();
    }

    void take_vhost()
    {
        auto const original = text_in(m_root, "original_vhost_name");
        auto const name = m_options.vhost_given ? m_options.default_vhost : original;
        m_entries.vhost = m_policies.default_vhost = name;
        if (name.empty()) {
            return; // the first entry without one says so
        }
        json vhost{{"name", name}};
        for (auto const* const member : {"metadata", "description", "tags", "default_queue_type", "limits"}) {
            if (m_root.contains(member)) {
                vhost[member] = m_root[member];
            }
        }
        m_root["vhosts"] = json::array({vhost});
    }

    void check_root()
    {
        std::vector<std::string> known{"policies", "vhost", "$schema"};
        std::ranges::transform(forms(), std::back_inserter(known),
                               [](Form const& form) { return std::string(form.list); });
        for (auto const& [name, value] : m_root.items()) {
            if (!m_version.empty() || name == "schema_version" || std::ranges::contains(known, name)) {
                continue;
            }
            if (m_entries.strict || base::nearest_word(name, known)) {
                throw Error(ExitCode::data, fmt::format("{}: unknown member \"{}\"", m_options.path, name),
                            fmt::format("It has: {}.{}", fmt::join(known, ", "), base::did_you_mean(name, known)));
            }
            m_setup.notes.push_back(fmt::format("{}: ignoring unknown member \"{}\"", m_options.path, name));
        }
    }

    void read_list(Form const& form)
    {
        auto* const list = list_of(form.list);
        if (list == nullptr) {
            return;
        }
        m_setup.kinds.insert(form.kind);
        for (std::size_t i = 0; i < list->size(); ++i) {
            auto const place = place_of(form.list, form.word, i);
            auto& entry = (*list)[i];
            if (form.kind == Kind::parameter && m_options.skips_unfilled_links && is_unfilled_link(entry, place)) {
                m_setup.notes.push_back(fmt::format(R"(leaving out {} "{}": a variable in it is not set)",
                                                    text_in(entry, "component"), text_in(entry, "name")));
                m_setup.kinds.erase(Kind::parameter);
                continue;
            }
            read_filled(entry, place,
                        [&](Secrets const& secrets) { read_one(std::move(entry), form, place, secrets); });
        }
    }

    void read_one(json entry, Form const& form, std::string const& place, Secrets secrets)
    {
        if (m_options.is_answer) {
            require_reported_fields(entry, form, place);
        }
        if (form.kind == Kind::parameter && is_special(entry, place)) {
            return;
        }
        if (form.kind == Kind::parameter || form.kind == Kind::global_parameter) {
            mark_secrets(entry, secrets);
        }
        auto wanted = read_entry(std::move(entry), form, place, m_entries, m_setup.notes);
        wanted.object.secrets = std::move(secrets);
        auto const& id = wanted.object.id;
        if (form.kind == Kind::global_parameter && is_own_parameter(id.names.front()) &&
            !(m_options.of_cluster && id.names.front().starts_with("cluster_"))) {
            return;
        }
        if (form.kind == Kind::exchange && id.names.front().starts_with("amq.")) {
            return; // each vhost has them by itself
        }
        if (form.kind == Kind::user) {
            add_algorithm(wanted.object.fields);
        } else if (form.kind == Kind::queue && !m_version.empty()) {
            add_type(wanted.object);
        } else if (has_arguments(id) && !m_version.empty() && !m_options.of_cluster && has_placeholder(id) &&
                   !wanted.object.fields.contains("properties_key")) {
            m_setup.notes.push_back(fmt::format("{}: the arguments {} are bound as text; RabbitMQ also exports a void "
                                                "value and binary data like this",
                                                place, id.names.back()));
        }
        if (form.kind == Kind::vhost && !wanted.vhosts) {
            m_setup.vhosts.insert(id.vhost);
            m_vhost_entries.emplace(id.vhost, m_setup.objects.size());
            if (auto const type = text_of(wanted.object, "default_queue_type"); !type.empty() && type != "classic") {
                m_default_types[id.vhost] = type;
            }
        }
        m_setup.objects.push_back(std::move(wanted));
    }

    /// RabbitMQ 3 exports classic queues without a type, but imports such a queue with the default of its vhost.
    void add_type(Object& queue)
    {
        if (queue.fields.contains("type")) {
            return;
        }
        if (!m_options.of_cluster && field_of(queue, "durable") != "false" &&
            field_of(queue, "auto_delete") != "true") {
            if (m_default_types.contains(queue.id.vhost)) {
                ++m_inheriting[queue.id.vhost];
                return;
            }
            m_setup.untyped.insert(queue.id);
        }
        queue.fields["type"] = "\"classic\"";
    }

    /// RabbitMQ keeps operator policies and the limits of vhosts among its parameters.
    bool is_special(json const& entry, std::string const& place)
    {
        auto const component = entry.is_object() ? entry.value("component", json()) : json();
        if (component == "operator_policy") {
            m_setup.has_policies = true;
            m_setup.policies.push_back(policy::read_operator_policy(entry, place, m_policies));
            return true;
        }
        if (component != "vhost-limits") {
            return false;
        }
        json const limits{{"name", text_in(entry, "vhost", m_entries.vhost)}, {"limits", entry.value("value", json())}};
        auto wanted = read_entry(limits, form_of(Kind::vhost), place, m_entries, m_setup.notes);
        for (auto [other, end] = m_vhost_entries.equal_range(wanted.object.id.vhost); other != end; ++other) {
            m_setup.objects[other->second].object.fields.erase("limits"); // the broker goes by this one
        }
        m_vhost_entries.emplace(wanted.object.id.vhost, m_setup.objects.size());
        m_setup.objects.push_back(std::move(wanted));
        return true;
    }

    /// Source: rabbit_auth_backend_internal:hashing_algorithm/2.
    void add_algorithm(Fields& fields) const
    {
        if (fields.contains("password_hash")) {
            bool const old = release::hashes_with_md5(m_version);
            fields.emplace("hashing_algorithm",
                           old ? "\"rabbit_password_hashing_md5\"" : "\"rabbit_password_hashing_sha256\"");
        }
    }

    void read_policies()
    {
        auto* const list = list_of("policies");
        m_setup.has_policies = m_setup.has_policies || list != nullptr;
        for (std::size_t i = 0; list != nullptr && i < list->size(); ++i) {
            auto const place = place_of("policies", "policy", i);
            auto& entry = (*list)[i];
            read_filled(entry, place, [&](Secrets const& /*secrets*/) { read_policy(entry, place); });
        }
    }

    void read_policy(json& entry, std::string const& place)
    {
        if (m_entries.patterns && entry.is_object() && entry.value("vhost", json()).is_string()) {
            auto name = entry["vhost"].get<std::string>();
            if (auto const pattern = pattern_in(name)) {
                entry.erase("vhost");
                entry["vhosts"] = *pattern;
            } else {
                entry["vhost"] = name;
            }
        }
        m_setup.policies.push_back(policy::read_policy(entry, place, m_policies));
    }

    ReadOptions const& m_options;
    json m_root;
    config::EntryLines m_lines;
    std::string m_version;
    bool m_one_vhost = false;
    EntryOptions m_entries;
    policy::ReadOptions m_policies;
    Setup m_setup;
    std::multimap<std::string, std::size_t> m_vhost_entries; ///< places in m_setup.objects
    std::map<std::string, std::string> m_default_types;      ///< of the vhosts whose default is not classic
    std::map<std::string, std::size_t> m_inheriting;         ///< how many queues get that default
};

} // namespace

Setup parse_setup(std::string const& text, ReadOptions const& options)
{
    return Reader(text, options).read();
}

void add(Setup& setup, Setup other)
{
    std::move(other.objects.begin(), other.objects.end(), std::back_inserter(setup.objects));
    std::move(other.policies.begin(), other.policies.end(), std::back_inserter(setup.policies));
    std::move(other.notes.begin(), other.notes.end(), std::back_inserter(setup.notes));
    setup.vhosts.merge(other.vhosts);
    setup.kinds.merge(other.kinds);
    setup.untyped.merge(other.untyped);
    setup.has_policies = setup.has_policies || other.has_policies;
    setup.version = setup.version.empty() ? other.version : setup.version;
}

} // namespace rmqha::setup
