#include "flow/usage_limits.hpp"

#include "management/fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::flow {
namespace {

constexpr auto const* k_connections = "max-connections";
constexpr auto const* k_channels = "max-channels";
constexpr auto const* k_queues = "max-queues";

using Usage = std::map<std::tuple<bool, std::string, std::string>, std::uint64_t>; ///< by owner and key

bool may_be_reached(UsageLimit const& limit, management::ClientTotals const* totals)
{
    return limit.key != k_queues &&
           (totals == nullptr || !((limit.key == k_channels ? totals->channels : totals->connections) < limit.most));
}

} // namespace

management::Answer<std::vector<UsageLimit>> read_usage_limits(http::Result const& result)
{
    std::vector<UsageLimit> limits;
    auto const problem = management::for_each_item(result, [&](nlohmann::json const& item) {
        auto const user = management::text(item, "user");
        for (auto const* const key : {k_connections, k_channels, k_queues}) {
            if (auto const most = management::number(management::object_in(item, "value"), key); most > 0U) {
                limits.push_back({.is_of_user = !user.empty(),
                                  .owner = user.empty() ? management::text(item, "vhost") : user,
                                  .key = key,
                                  .most = *most});
            }
        }
    });
    return problem ? management::Answer<std::vector<UsageLimit>>(*problem) : limits;
}

std::optional<management::Problem> add_usage(std::vector<UsageLimit>& limits, Cluster const& cluster, Ask const& ask)
{
    if (limits.empty()) {
        return std::nullopt;
    }
    Usage usage;
    for (auto const* const queue : cluster.queues) {
        ++usage[{false, queue->vhost, k_queues}];
    }
    std::optional<management::Problem> problem;
    auto const* const totals = value_of(cluster.totals);
    bool const needs_list =
        std::ranges::any_of(limits, [&](UsageLimit const& one) { return may_be_reached(one, totals); });
    if (needs_list && totals != nullptr && totals->connections > management::k_most_listed) {
        problem = {management::Problem::Kind::not_supported, "too many connections to list"};
    } else if (needs_list) {
        problem =
            management::for_each_item(ask({"/api/connections?columns=vhost,user,channels,user_provided_name"}).front(),
                                      [&](nlohmann::json const& item) {
                                          if (management::text(item, "user_provided_name") !=
                                              "rmqha monitor") { // it is listed for seconds after it has left
                                              ++usage[{false, management::text(item, "vhost"), k_connections}];
                                              ++usage[{true, management::text(item, "user"), k_connections}];
                                              usage[{true, management::text(item, "user"), k_channels}] +=
                                                  management::number(item, "channels").lower_bound();
                                          }
                                      });
    }
    for (auto& limit : limits) {
        limit.used = usage[{limit.is_of_user, limit.owner, limit.key}];
        // Without the tag monitoring, the connections of other users are not listed.
        auto const shows_it = [&](std::string const& failure) {
            return failure.contains("access to vhost '" + limit.owner + "' refused") &&
                   failure.contains("connection limit (");
        };
        if (!limit.is_of_user && limit.key == k_connections && std::ranges::any_of(cluster.login_failures, shows_it)) {
            limit.used = std::max(limit.used, limit.most);
        }
    }
    return problem;
}

} // namespace rmqha::flow
