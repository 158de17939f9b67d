#include "safety/confirms.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "management/counter.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::safety {

bool all_publishers_confirm(std::string const& vhost, std::function<http::Result(std::string const&)> const& get)
{
    auto const path = "/api/vhosts/" + base::percent_encoded(vhost);
    std::size_t with_confirms = 0;
    std::size_t without = 0;
    auto const problem = management::for_each_item(
        get(path + "/channels?columns=confirm,transactional,message_stats.publish,message_stats.confirm"),
        [&](nlohmann::json const& channel) {
            auto const& counters = management::object_in(channel, "message_stats");
            if (management::number(counters, "publish") > 0U) {
                bool const confirms = management::truth(channel, "confirm") == true ||
                                      management::truth(channel, "transactional") == true ||
                                      management::number(counters, "confirm") > 0U;
                ++(confirms ? with_confirms : without);
            }
        });
    if (problem || with_confirms + without > 0) {
        return !problem && without == 0;
    }
    // The publishers have left, so no confirm is under way, and the counters of the vhost can be compared.
    auto const result = get(fmt::format("{}?{}", path, management::k_with_samples));
    if (management::problem_in(result)) {
        return false;
    }
    auto const object = base::parsed_json<nlohmann::json>(std::get<http::Response>(result).body);
    auto const& counters = management::object_in(object, "message_stats");
    auto const confirmed = management::counter_in(counters, "confirm").recent;
    return confirmed > 0 && confirmed >= management::counter_in(counters, "publish").recent;
}

} // namespace rmqha::safety
