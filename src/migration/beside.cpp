#include "migration/beside.hpp"

#include "migration/arguments.hpp"

#include "base/error.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace rmqha::migration {
namespace {

/// Declares the exchanges of these bindings, and all exchanges that route to them. They may form circles.
void copy_sources(Site& here, Site& there, std::vector<Binding> open)
{
    std::map<std::string, std::vector<Binding>> incoming;
    while (!open.empty()) {
        auto const exchange = open.back().exchange;
        open.pop_back();
        if (incoming.contains(exchange)) {
            continue;
        }
        if (auto const definition = here.exchange(exchange); !definition.empty()) {
            there.declare_exchange(exchange, definition);
        }
        auto const& bindings = incoming[exchange] = here.exchange_bindings(exchange);
        open.insert(open.end(), bindings.begin(), bindings.end());
    }
    for (auto const& [exchange, bindings] : incoming) {
        for (auto const& binding : bindings) {
            there.bind_exchange(exchange, binding);
        }
    }
}

} // namespace

void prepare_beside(Site& here, Site& there, Replacement const& wanted, Note const& note)
{
    auto const& queue = wanted.queue;
    auto const old = here.find(queue);
    if (!old) {
        throw base::Error(base::ExitCode::no, fmt::format("queue \"{}\": no such queue", queue),
                          "See `rmqha queue list`.");
    }
    if (auto const existing = there.find(queue); !existing) {
        there.declare(queue, quorum_arguments(old->arguments, wanted.added_arguments));
        note(fmt::format("{}: declared a quorum queue", queue));
    } else if (existing->type != "quorum") {
        throw base::Error(base::ExitCode::data,
                          fmt::format("queue \"{}\": the target has a {} queue", queue, existing->type),
                          "Delete that queue first, or choose another vhost.");
    } else if (!std::ranges::includes(existing->arguments, wanted.added_arguments)) {
        throw base::Error(
            base::ExitCode::data,
            fmt::format("queue \"{}\": the target has a quorum queue without the arguments {}", queue,
                        json_text(wanted.added_arguments)),
            "Arguments cannot be changed. Use the same options as with --prepare, or delete that queue first.");
    }
    auto const bindings = here.bindings(queue);
    copy_sources(here, there, bindings);
    for (auto const& binding : bindings) {
        there.bind(queue, binding);
    }
}

std::vector<std::string> steps_beside(std::string const& queue)
{
    return {fmt::format("declare the quorum queue \"{}\" there, with the policies that it needs", queue),
            "declare the exchanges that route to it, with their bindings",
            "move all messages; the classic queue stays, with its bindings"};
}

} // namespace rmqha::migration
