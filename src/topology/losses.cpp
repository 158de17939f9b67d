#include "topology/losses.hpp"

#include "base/encoding.hpp"
#include "base/poll.hpp"
#include "management/fields.hpp"
#include "policy/losses.hpp"
#include "policy/requests.hpp"
#include "topology/counter.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::topology {
namespace {

constexpr base::milliseconds k_losses_timeout = std::chrono::seconds(10);

/// Only the statistics have these. They count only if they are not behind.
void add_statistics(session::Management& api, std::string const& vhost, policy::Contents& contents)
{
    auto const path = fmt::format("/api/queues/{}?columns=name,messages_ready,message_bytes_ready,segments,consumers",
                                  base::percent_encoded(vhost));
    management::for_each_item(api.get(path, k_losses_timeout), [&](nlohmann::json const& queue) {
        auto const found = contents.find({vhost, management::text(queue, "name")});
        if (found != contents.end() && management::number(queue, "messages_ready") >= found->second.messages) {
            auto& content = found->second;
            content.bytes = management::number(queue, "message_bytes_ready");
            content.segments = management::number(queue, "segments");
            content.consumers = content.consumers ? content.consumers : management::number(queue, "consumers");
        }
    });
}

} // namespace

std::vector<policy::Loss> count_losses(session::Session& session, session::Management& api,
                                       std::vector<policy::Loss> limits)
{
    std::map<std::string, std::set<std::string>> queues; // by vhost
    CountOptions options{.needed = &QueueCount::purged, .since = session.clock.now()};
    for (auto const& limit : limits) {
        queues[limit.vhost].insert(limit.queue);
        options.wait = limit.key == "message-ttl" ? options.wait : CountOptions::Wait::for_exact;
    }
    Counter counter(session, k_losses_timeout);
    policy::Contents contents;
    for (auto const& entry : queues) {
        auto const& vhost = entry.first;
        auto const counts =
            counter.count_all(vhost, options, [&](std::string const& name) { return entry.second.contains(name); });
        if (!counts) {
            continue;
        }
        for (auto const& name : entry.second) {
            auto const found = counts->find(name);
            if (found == counts->end()) { // it is yet to be declared
                contents[{vhost, name}] = {.messages = 0U};
            } else if (auto const& count = found->second; count.purged.exact) {
                contents[{vhost, name}] = {.messages = count.ready.number,
                                           .withheld = count.withheld.lower_bound(),
                                           .unacknowledged = count.unacknowledged.lower_bound(),
                                           .consumers = count.consumers};
            }
        }
        auto const lacks_bytes = [&](policy::Loss const& limit) {
            auto const content = contents.find({vhost, limit.queue});
            return limit.key == "max-length-bytes" && limit.vhost == vhost && !limit.of_stream &&
                   content != contents.end() && content->second.messages > 0U && !content->second.bytes;
        };
        base::poll_until({session.clock, session.stop, session.clock.now() + 2 * k_tick_time, k_tick_time / 3}, [&] {
            api.allow(session, policy::k_policy_time);
            add_statistics(api, vhost, contents);
            return std::ranges::none_of(limits, lacks_bytes);
        });
    }
    return policy::losses_of(std::move(limits), contents);
}

} // namespace rmqha::topology
