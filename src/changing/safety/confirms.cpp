#include "safety/confirms.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "management/counter.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <optional>

namespace rmqha::safety {
namespace {

/// Empty if it has not published. A new channel is listed as being without confirms for some seconds.
std::optional<Confirms> confirms_of_channel(nlohmann::json const& channel)
{
    auto const& counters = management::object_in(channel, "message_stats");
    auto const published = management::counter_in(counters, "publish");
    if (published.total == 0) {
        return std::nullopt;
    }
    if (management::truth(channel, "confirm") == true || management::truth(channel, "transactional") == true ||
        management::number(counters, "confirm") > 0U) {
        return Confirms::all;
    }
    return published.latest >= published.total ? Confirms::pending : Confirms::not_all;
}

/// For publishers that have left, or that are not listed yet.
Confirms confirms_of_vhost(nlohmann::json const& vhost)
{
    auto const& counters = management::object_in(vhost, "message_stats");
    auto const confirmed = management::counter_in(counters, "confirm").recent;
    auto const published = management::counter_in(counters, "publish");
    if (confirmed > 0 && confirmed >= published.recent) {
        return Confirms::all;
    }
    return confirmed + published.latest >= published.recent ? Confirms::pending : Confirms::not_all;
}

} // namespace

Confirms confirms_in(std::string const& vhost, std::function<http::Result(std::string const&)> const& get)
{
    auto const path = "/api/vhosts/" + base::percent_encoded(vhost);
    std::optional<Confirms> worst;
    auto const problem = management::for_each_item(
        get(fmt::format("{}/channels?columns=confirm,transactional,message_stats.publish,"
                        "message_stats.publish_details,message_stats.confirm&msg_rates_age=10&msg_rates_incr=5",
                        path)),
        [&](nlohmann::json const& channel) { worst = std::max(worst, confirms_of_channel(channel)); });
    if (problem) {
        return Confirms::not_all;
    }
    if (worst) {
        return *worst;
    }
    auto const result = get(fmt::format("{}?{}", path, management::k_with_samples));
    if (management::problem_in(result)) {
        return Confirms::not_all;
    }
    return confirms_of_vhost(base::parsed_json<nlohmann::json>(std::get<http::Response>(result).body));
}

bool may_have_other_protocols(std::string const& vhost, std::function<http::Result(std::string const&)> const& get)
{
    bool found = false;
    auto const path = fmt::format("/api/vhosts/{}/connections?columns=protocol", base::percent_encoded(vhost));
    auto const problem = management::for_each_item(get(path), [&](nlohmann::json const& connection) {
        auto const protocol = management::text(connection, "protocol");
        found = found || !(protocol.empty() || protocol.ends_with("0-9-1") || protocol == "stream");
    });
    return found || problem;
}

} // namespace rmqha::safety
