#include "cmd/publish/preview.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "base/wait.hpp"
#include "messaging/envelope.hpp"
#include "output/json.hpp"
#include "output/table.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "topology/trace.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {
namespace {

/// Messages that take the same route.
struct RouteGroup {
    std::string exchange;
    std::string first_key;
    topology::Trace trace;
    std::uint64_t messages = 0;
    bool has_other_keys = false;
};

topology::Message routed_part(messaging::Message const& message)
{
    topology::Message routed{message.exchange, message.routing_key, topology::Arguments{}};
    if (message.properties.headers.empty()) {
        return routed;
    }
    auto const envelope = base::required_json<nlohmann::json>(
        messaging::write_envelope({.exchange = "", .routing_key = "", .properties = message.properties, .body = ""}));
    for (auto const& [name, value] : envelope.at("headers").items()) {
        (*routed.headers)[name] = base::json_text(value);
        bool const has_keys = name == "CC" || name == "BCC";
        if (has_keys && !value.is_array()) {
            base::fail(base::ExitCode::data, "header {}: the broker refuses it unless it is an array of routing keys",
                       name);
        }
        for (auto const& key : has_keys ? value : nlohmann::json::array()) {
            if (key.is_string()) {
                routed.more_keys.push_back(key.get<std::string>());
            }
        }
    }
    return routed;
}

/// In the order of their first messages.
std::vector<RouteGroup> route_groups(Context& context, messaging::Source& source, topology::Model const& model)
{
    std::vector<RouteGroup> groups;
    std::map<std::pair<std::string, topology::Trace>, std::size_t> places;
    messaging::Message message;
    for (auto next = source.next(message); next != messaging::Next::end; next = source.next(message)) {
        context.stop.throw_if_requested();
        if (next == messaging::Next::later) {
            if (!base::wait_readable(source.fd(), context.deadline(base::milliseconds::max()), context.stop)) {
                base::fail(base::ExitCode::timeout, "the deadline passed before the input ended");
            }
            continue;
        }
        auto const trace = topology::trace_of(model, routed_part(message));
        auto const [place, is_new] = places.try_emplace({message.exchange, trace}, groups.size());
        auto& group = is_new ? groups.emplace_back(RouteGroup{message.exchange, message.routing_key, trace})
                             : groups[place->second];
        ++group.messages;
        group.has_other_keys = group.has_other_keys || message.routing_key != group.first_key;
    }
    return groups;
}

std::string group_page(RouteGroup const& group, output::Layout layout)
{
    auto const& trace = group.trace;
    auto page = fmt::format(R"({} with {} "{}" {} reach {})", base::counted(group.messages, "message"),
                            group.has_other_keys ? "keys such as" : "the key", output::escaped(group.first_key),
                            trace.doubts.empty() ? "would" : "may",
                            trace.arrivals.empty() ? "no queue" : base::counted(trace.arrivals.size(), "queue"));
    page += ":\n";
    output::Table table({{.heading = "QUEUE", .shrinkable = true}, {.heading = "THROUGH", .wraps = true}});
    for (auto const& arrival : trace.arrivals) {
        table.add({arrival.queue,
                   fmt::format("{}{}", arrival.is_certain ? "" : "perhaps: ", fmt::join(arrival.path, "; then "))});
    }
    page += table.empty() ? "" : table.render(layout);
    for (auto const* const list : {&trace.dead_ends, &trace.doubts}) {
        for (auto const& text : *list) {
            page += fmt::format("  {}\n",
                                fmt::join(output::wrap(output::escaped(text), std::max(layout.width - 2, 20)), "\n  "));
        }
    }
    return page;
}

nlohmann::ordered_json group_json(RouteGroup const& group)
{
    auto queues = nlohmann::ordered_json::array();
    for (auto const& arrival : group.trace.arrivals) {
        queues.push_back({{"name", arrival.queue}, {"path", arrival.path}, {"certain", arrival.is_certain}});
    }
    return {{"exchange", group.exchange},  {"routing_key", group.first_key},     {"messages", group.messages},
            {"queues", std::move(queues)}, {"dead_ends", group.trace.dead_ends}, {"doubts", group.trace.doubts}};
}

} // namespace

base::ExitCode preview_publishing(Context& context, PublishInput input)
{
    auto const repeat = std::exchange(input.repeat, std::nullopt).value_or(1);
    if (!input.body && input.file.empty() && !input.lines && !input.null && !input.ndjson &&
        !input.routing_key.value_or("").contains('{')) {
        input.body = ""; // it makes no difference, so nobody has to type one
    }
    context.credentials(); // before the input: with --password-file - the first line of it
    auto const source = make_source(context, input, context.deadline(base::milliseconds::max()));
    session::Management api(context,
                            context.clock.now() + context.settings().deadline.value_or(std::chrono::minutes(1)));
    topology::Model const model(topology::get_topology(api, context.settings().vhost));
    auto groups = route_groups(context, *source, model);
    std::vector<std::string> pages;
    auto routes = nlohmann::ordered_json::array();
    auto code = base::ExitCode::ok;
    for (auto& group : groups) {
        group.messages *= repeat;
        pages.push_back(group_page(group, context.console.layout()));
        routes.push_back(group_json(group));
        if (group.trace.arrivals.empty() && group.trace.doubts.empty()) {
            code = base::ExitCode::no;
        } else if (!group.trace.doubts.empty() && code == base::ExitCode::ok) {
            code = base::ExitCode::partial;
        }
    }
    answer(context, groups.empty() ? "the input has no messages\n" : fmt::format("{}", fmt::join(pages, "\n")),
           with_changed(context, output::document({{"dry_run", true}, {"routes", std::move(routes)}}), false));
    return code;
}

} // namespace rmqha::cmd
