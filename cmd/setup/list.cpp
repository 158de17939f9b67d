#include "cmd/cli/lists.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/unused_input.hpp"
#include "cmd/setup/commands.hpp"
#include "cmd/setup/source.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "config/settings.hpp"
#include "flow/link_control.hpp"
#include "flow/links.hpp"
#include "output/console.hpp"
#include "output/json.hpp"
#include "policy/requests.hpp"
#include "session/management.hpp"
#include "setup/form.hpp"
#include "setup/selector.hpp"
#include "setup/state.hpp"
#include "setup/tenant.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using Entry = nlohmann::ordered_json;

struct ListingOptions {
    std::string kind;
    std::optional<std::string> name;
    std::vector<std::string> conditions;
    ListStyle style;
    OnlyVhosts vhosts;
};

/// As `setup set` takes it.
std::string cell_text(Entry const& value)
{
    if (!value.is_structured()) {
        return value.is_string() ? value.get<std::string>() : value.is_null() ? "" : base::json_text(value);
    }
    std::vector<std::string> parts;
    for (auto const& [key, item] : value.items()) {
        parts.push_back((value.is_object() ? key + "=" : "") + cell_text(item));
    }
    return fmt::format("{}", fmt::join(parts, value.is_object() ? " " : ","));
}

/// All that an entry of this kind can have.
std::vector<std::string> keys_of(setup::NamedKind const& kind, bool of_links)
{
    using Keys = std::vector<std::string>;
    return of_links                  ? Keys{"vhost", "upstream", "type", "name", "state", "error"}
           : !kind.component.empty() ? Keys{"vhost", "name", "state", "error", "value"}
           : kind.is_limits          ? Keys{"name", "limits"}
                                     : setup::shown_keys(kind.kind);
}

/// Its table leaves out the columns in which no object has anything to say.
output::List entry_list(std::vector<std::string> const& keys, std::vector<Entry> const& entries)
{
    static Entry const k_usual{{"durable", true}, {"destination_type", "queue"}};
    std::vector<output::List::Column> columns;
    for (auto const& key : keys) {
        bool const is_permission = key == "configure" || key == "write" || key == "read"; // an empty one denies all
        bool const says_something = is_permission || std::ranges::any_of(entries, [&](Entry const& entry) {
                                        auto const value = entry.value(key, Entry());
                                        return !cell_text(value).empty() && value != k_usual.value(key, Entry(false));
                                    });
        auto heading = key;
        std::ranges::transform(heading, heading.begin(), [](unsigned char c) { return std::toupper(c); });
        bool const is_text = key == "arguments" || key == "value" || key == "limits" || key == "description";
        bool const folds = key == "vhost" || key == "type" || key == "destination_type" || key == "durable";
        columns.push_back({key,
                           {.heading = heading, .shrinkable = !is_text, .wraps = true, .folds = folds},
                           says_something ? output::List::Default::everywhere : output::List::Default::not_in_table});
    }
    output::List list(columns);
    for (auto const& entry : entries) {
        std::vector<output::Field> row;
        for (auto const& key : keys) {
            row.emplace_back(cell_text(entry.value(key, Entry())));
        }
        list.add(std::move(row));
    }
    return list;
}

/// The state of each shovel or upstream: that of its worst link.
void add_states(Context& context, session::Management& api, flow::Link::Kind kind, std::vector<Entry>& entries)
{
    std::vector<flow::Link> links;
    bool is_known = true;
    try {
        links = flow::get_links(api, kind);
    } catch (base::Error const& error) {
        is_known = false;
        context.console.warn(base::advice("the states are not known: {}. {}", error.what(), error.hint()));
    }
    for (auto& entry : entries) {
        std::optional<flow::Link> worst;
        for (auto const& link : links) {
            if (entry["vhost"] == link.vhost && entry["name"] == link.name && (!worst || link.state > worst->state)) {
                worst = link;
            }
        }
        auto const* const without = kind == flow::Link::Kind::shovel ? "not running" : "no links";
        entry = Entry{{"vhost", entry["vhost"]},
                      {"name", entry["name"]},
                      {"state", !is_known ? "unknown"
                                : worst   ? state_word(*worst)
                                          : without},
                      {"error", worst ? worst->error : ""},
                      {"value", entry["value"]}};
    }
}

std::vector<Entry> link_entries(session::Management& api, setup::Selector const& selector)
{
    std::vector<Entry> entries;
    bool const of_shovels = selector.kind.component == "shovel";
    for (auto const& link :
         flow::get_links(api, of_shovels ? flow::Link::Kind::shovel : flow::Link::Kind::federation)) {
        if (selector.vhost.value_or(link.vhost) != link.vhost || selector.name.value_or(link.name) != link.name) {
            continue;
        }
        if (of_shovels) {
            entries.push_back(
                {{"vhost", link.vhost}, {"name", link.name}, {"state", state_word(link)}, {"error", link.error}});
        } else {
            entries.push_back({{"vhost", link.vhost},
                               {"upstream", link.name},
                               {"type", to_string(link.federated->kind)},
                               {"name", link.federated->name},
                               {"state", state_word(link)},
                               {"error", link.error}});
        }
    }
    return entries;
}

/// With the tag monitoring, a user is told the names of all vhosts.
void add_hidden_vhosts(Context& context, session::Management& api, setup::Selector const& selector,
                       setup::Desired& state)
{
    auto const visible = vhosts_of(state);
    std::vector<std::string> hidden;
    for (auto const& vhost : api.get(management::path::k_vhosts, management::read_vhosts, "vhosts")) {
        if (!visible.contains(vhost.name)) {
            hidden.push_back(vhost.name);
            state.objects.push_back(
                {.id = {.kind = setup::Kind::vhost, .vhost = vhost.name}, .fields = {{"limits", "{}"}}});
        }
    }
    std::ranges::sort(state.objects, {}, &setup::Object::id);
    if (!hidden.empty()) {
        context.console.warn_incomplete(fmt::format(
            "omitted, because this user has no permission there: the {}s of {}",
            selector.kind.kind == setup::Kind::vhost ? "setting" : selector.kind.word, fmt::join(hidden, ", ")));
    }
}

std::vector<Entry> object_entries(Context& context, session::Management& api, setup::Selector const& selector,
                                  OnlyVhosts const& only)
{
    auto const user = api.get(management::path::k_whoami, management::read_whoami, "user");
    auto const kind = selector.kind.kind;
    bool const states_only = !user.is_policymaker() && user.may_monitor() && !selector.kind.component.empty() &&
                             selector.assignments.empty();
    setup::require_tag(states_only || may_read(user, kind), fmt::format("listing {}s", selector.kind.word), kind);
    auto state = setup::get_visible_setup(api, user, std::nullopt, [] {});
    auto const vhosts = vhosts_of(state.setup);
    auto const chosen = selector.vhost ? std::set{*selector.vhost} : only.empty() ? vhosts : only.as_set();
    if ((selector.vhost || !only.empty()) && kind != setup::Kind::global_parameter) {
        setup::require_visible(chosen, state.setup);
        setup::require_vhosts(chosen, vhosts);
    } else if (state.tenant && user.may_monitor()) {
        add_hidden_vhosts(context, api, selector, state.setup);
    }
    if (states_only) {
        context.console.note("the settings require the tag policymaker; these are the states of the links");
        return link_entries(api, selector);
    }
    if (kind == setup::Kind::queue || kind == setup::Kind::binding) {
        setup::add_clients(context, api, state, chosen);
    }
    std::vector<Entry> entries;
    for (auto const* const objects : {&state.setup.objects, &state.setup.unmanaged}) {
        for (auto const* const object : setup::select(selector, *objects)) {
            auto const entry = shown_entry(*object);
            entries.push_back(selector.kind.is_limits ? Entry{{"name", entry["name"]}, {"limits", entry["limits"]}}
                                                      : entry);
        }
    }
    if (auto const component = selector.kind.component; !component.empty() && !entries.empty()) {
        add_states(context, api, component == "shovel" ? flow::Link::Kind::shovel : flow::Link::Kind::federation,
                   entries);
    }
    return entries;
}

/// Names and values are compared as they are, and that is not always what was meant.
base::Advice next_step(setup::Selector const& selector)
{
    if (selector.kind.kind == setup::Kind::queue && selector.name) {
        return base::advice("; `{}` takes a pattern", base::command("rmqha queue list"));
    }
    return selector.kind.kind == setup::Kind::binding &&
                   std::ranges::count(selector.assignments, "routing_key", &setup::Assignment::key) > 0
               ? "; to see where a key is routed: " + base::command("rmqha publish --dry-run -e EXCHANGE -r KEY")
               : "";
}

base::ExitCode list_objects(Context& context, ListingOptions const& options)
{
    bool const of_links = options.kind == "link" || options.kind == "links";
    setup::Selector selector{.kind = setup::kind_named(of_links ? "upstream" : options.kind), .name = options.name};
    auto conditions = options.conditions;
    if (auto const name = options.name.value_or("");
        name.contains('=') && name.find('=') == name.find_first_not_of("abcdefghijklmnopqrstuvwxyz_.-")) {
        conditions.push_back(*std::exchange(selector.name, std::nullopt));
    }
    if (of_links && !conditions.empty()) {
        throw base::Error(base::ExitCode::usage, "links can only be chosen by their upstream's name and --vhost");
    }
    selector.assignments = setup::parse_assignments(selector.kind, conditions);
    if (options.vhosts.empty() && is_vhost_given(context)) {
        selector.vhost = context.settings().vhost;
    }
    if (selector.kind.kind == setup::Kind::user || selector.kind.kind == setup::Kind::global_parameter) {
        warn_of_unused_vhost(context, "users and global parameters belong to the whole cluster");
        warn_if_typed(context, "--only-vhost", "users and global parameters belong to the whole cluster");
    }
    session::Management api(context, setup::k_setup_time);
    auto entries = of_links ? link_entries(api, selector) : object_entries(context, api, selector, options.vhosts);
    if (std::string const key(setup::form_of(selector.kind.kind).vhost); !key.empty()) {
        require_vhosts(context, options.vhosts);
        std::erase_if(entries, [&](Entry const& one) { return !options.vhosts.has(one.at(key).get<std::string>()); });
    }
    if (context.format() == output::Format::ndjson) {
        for (auto const& entry : entries) {
            answer_json(context, entry);
        }
    } else if (!context.wants_table()) {
        answer_json(context, output::document({{"objects", entries}}));
    } else {
        bool const has_links = of_links || (!entries.empty() && entries.front().contains("upstream"));
        answer_list(context, entry_list(keys_of(selector.kind, has_links), entries), options.style,
                    fmt::format("no {}s found", of_links ? "link" : selector.kind.word) + next_step(selector));
    }
    return entries.empty() && selector.name ? base::ExitCode::no : base::ExitCode::ok;
}

} // namespace

void add_setup_list(Command setup)
{
    auto const options = std::make_shared<ListingOptions>();
    auto const listing =
        setup.add_command("list", "List the users, permissions, exchanges, bindings, shovels or others");
    listing.add_text("kind", options->kind, "KIND", std::string(k_kinds_help) + "; or link, for federation links")
        .required();
    listing.add_text("name", options->name, "NAME", k_object_name_help);
    listing.add_text("fields", options->conditions, "KEY=VALUE",
                     "list only objects with this value, which may be \"\"");
    add_only_vhost(listing, options->vhosts, "list only the objects of this vhost", [](Context& context) {
        auto const& settings = context.settings();
        return !context.is_typed("--vhost") &&
               (settings.vhost == "/" || std::ranges::count(settings.only_vhosts, settings.vhost) > 0);
    });
    listing.option("--vhost").unused_if(with({listing.option("--only-vhost")}),
                                        "--only-vhost names the vhosts; omit one of them");
    add_list_options(listing, options->style, {});
    listing.set_examples({{"rmqha setup list users", "with their tags and limits"},
                          {"rmqha setup list permissions shop", "those of one user, in all vhosts"},
                          {"rmqha setup list bindings destination=mail", "what a queue is bound to"},
                          {"rmqha setup list shovels", "with their state; passwords are hidden"}});
    listing.set_action({needs::k_api, Effect::reads, Scope::vhosts}, list_objects, options);
}

} // namespace rmqha::cmd
