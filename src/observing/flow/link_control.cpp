#include "flow/link_control.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/poll.hpp"
#include "flow/links.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"
#include "output/console.hpp"
#include "session/management.hpp"
#include "session/session.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::flow {
namespace {

bool is_absent(http::Result const& result)
{
    auto const problem = management::problem_in(result);
    return problem && problem->kind == management::Problem::Kind::not_supported;
}

std::string restart_path(Link const& link)
{
    return link.kind == Link::Kind::shovel
               ? management::path_of("/api/shovels/vhost", link.vhost, link.name) + "/restart"
               : fmt::format("{}/{}/restart", management::path_of("/api/federation-links/vhost", link.vhost, link.id),
                             base::percent_encoded(link.node));
}

} // namespace

std::vector<Link> get_links(session::Management& api, Link::Kind kind)
{
    bool const of_shovels = kind == Link::Kind::shovel;
    auto const result = api.get(of_shovels ? k_shovels_path : k_federation_links_path);
    auto const* const plugin = of_shovels ? "rabbitmq_shovel_management" : "rabbitmq_federation_management";
    if (is_absent(result)) {
        throw base::Error(base::ExitCode::config, fmt::format("the plugin {} is not enabled", plugin),
                          "Run on each node: " + base::command("rabbitmq-plugins enable {}", plugin));
    }
    return api.value(of_shovels ? read_shovels(result, {}) : read_federation_links(result), "shovels and links");
}

std::string get_ack_mode(session::Management& api, Link const& owner)
{
    bool const is_shovel = owner.kind == Link::Kind::shovel;
    auto const parameter = api.find_json(parameter_path(owner), owner_label(owner));
    if (parameter.is_null()) {
        throw base::Error(
            base::ExitCode::no, owner_label(owner) + ": not found",
            base::advice("See `{}`.", base::command("rmqha setup list {}", is_shovel ? "shovels" : "upstreams")));
    }
    auto const mode = management::text(management::object_in(parameter, "value"), "ack-mode");
    return mode.empty() ? "on-confirm" : mode;
}

std::vector<Link> get_links_to_restart(session::Management& api, Link const& owner)
{
    auto links = get_links(api, owner.kind);
    std::erase_if(links, [&](Link const& one) { return one.vhost != owner.vhost || one.name != owner.name; });
    if (links.empty()) {
        throw base::Error(
            base::ExitCode::no, owner_label(owner) + ": nothing to restart",
            owner.kind == Link::Kind::shovel
                ? base::advice("No node runs it. `{}` may show why.", base::command("rmqha failover diagnose"))
                : base::advice("No policy federates an exchange or queue from it. See `{}`.",
                               base::command("rmqha policy list")));
    }
    return links;
}

std::vector<Link> restart_links(session::Session& session, session::Management& api, std::vector<Link> links)
{
    using namespace std::chrono_literals;
    api.limit(session, 1min);
    session.clock.sleep_until(session.clock.now() + 1s, session.stop); // so that a new start has another timestamp
    // The broker gives up on a shovel that takes 25 seconds to close a silent connection, but the restart goes on.
    std::optional<management::Problem> given_up;
    for (auto const& link : links) {
        auto const answer = management::read_written(api.write({.method = "DELETE", .path = restart_path(link)}));
        if (auto const* const problem = problem_of(answer); problem != nullptr &&
                                                            problem->kind == management::Problem::Kind::failed &&
                                                            link.kind == Link::Kind::shovel) {
            given_up = *problem;
            session.console.note(link_label(link) + " is slow to stop; waiting for it");
        } else {
            api.value(answer, link_label(link));
        }
    }
    api.limit(session, given_up ? 3min : 16s);
    auto unchanged = links; // not yet seen to stop or start
    base::poll_until({session.clock, session.stop, api.deadline() - 1s, 500ms}, [&] {
        std::vector<Link> now;
        try {
            now = get_links(api, links.front().kind);
        } catch (base::Error const&) { // the broker cannot list shovels while one is stopping
            if (!given_up) {
                throw;
            }
            return false;
        }
        for (auto& link : links) {
            auto const found = std::ranges::find(now, link_label(link), link_label);
            link.state = Link::State::missing;
            link = found == now.end() ? link : *found;
            std::erase_if(unchanged, [&](Link const& old) {
                return link_label(old) == link_label(link) && (old.state != link.state || old.since != link.since);
            });
        }
        return unchanged.empty() && std::ranges::count(links, Link::State::running, &Link::state) == std::ssize(links);
    });
    if (!unchanged.empty() && given_up) {
        api.fail(*given_up, link_label(unchanged.front()));
    }
    if (!unchanged.empty()) {
        throw base::Error(base::ExitCode::no,
                          link_label(unchanged.front()) + ": the broker accepted the request, but did not restart it",
                          base::advice("`{}` may show why.", base::command("rmqha failover diagnose")));
    }
    return links;
}

} // namespace rmqha::flow
