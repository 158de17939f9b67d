#include "topology/losses.hpp"

#include "base/encoding.hpp"
#include "base/poll.hpp"
#include "management/fields.hpp"
#include "policy/losses.hpp"
#include "policy/requests.hpp"
#include "topology/counter.hpp"
#include "topology/stream_age.hpp"
#include "topology/topology.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::topology {
namespace {

constexpr base::milliseconds k_losses_timeout = std::chrono::seconds(10);

/// By queue: its messages and bytes in the first answer.
using FirstFigures = std::map<std::string, std::pair<std::uint64_t, std::uint64_t>>;

/// Only the statistics have these. They count if they have as many messages as the count, or are newer than it: the
/// length of a busy queue goes up and down.
void add_statistics(session::Management& api, std::string const& vhost, policy::Contents& contents, FirstFigures& first)
{
    auto const path = fmt::format("/api/queues/{}?columns=name,messages_ready,message_bytes_ready,segments,consumers",
                                  base::percent_encoded(vhost));
    management::for_each_item(api.get(path, k_losses_timeout), [&](nlohmann::json const& queue) {
        auto const found = contents.find({vhost, management::text(queue, "name")});
        if (found == contents.end()) {
            return;
        }
        auto const messages = management::number(queue, "messages_ready");
        auto const bytes = management::number(queue, "message_bytes_ready");
        bool is_newer = false;
        if (messages && bytes) {
            std::pair const figures(*messages, *bytes);
            is_newer = first.try_emplace(found->first.second, figures).first->second != figures;
        }
        if (messages >= found->second.messages || is_newer) {
            auto& content = found->second;
            content.bytes = bytes;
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
        FirstFigures first;
        base::poll_until({session.clock, session.stop, session.clock.now() + 2 * k_tick_time, k_tick_time / 6}, [&] {
            api.allow(session, policy::k_policy_time);
            add_statistics(api, vhost, contents, first);
            return std::ranges::none_of(limits, lacks_bytes);
        });
    }
    auto losses = policy::losses_of(std::move(limits), contents);
    std::erase_if(losses, [&](policy::Loss const& one) {
        auto const age = one.key == "max-age" ? max_age_seconds(string_in(one.limit)) : std::nullopt;
        return age && is_younger_than(session, one.vhost, one.queue, std::chrono::seconds(*age));
    });
    return losses;
}

} // namespace rmqha::topology
