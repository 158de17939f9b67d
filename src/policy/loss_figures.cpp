#include "policy/loss_figures.hpp"

#include "client/connector.hpp"
#include "management/fields.hpp"
#include "output/console.hpp"
#include "policy/losses.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::policy {
namespace {

constexpr base::milliseconds k_patience = std::chrono::seconds(5);
constexpr char const* k_contents = "/api/queues?columns=vhost,name,messages_ready,message_bytes_ready";

void add_told(session::Management& api, Contents& contents)
{
    // Without an answer it stays unknown.
    management::for_each_item(api.get(k_contents, k_patience), [&contents](nlohmann::json const& queue) {
        auto const found = contents.find({management::text(queue, "vhost"), management::text(queue, "name")});
        if (found != contents.end()) {
            found->second = {.messages = management::number(queue, "messages_ready"),
                             .bytes = management::number(queue, "message_bytes_ready")};
        }
    });
}

/// Has each queue say what it holds now: statistics are up to 5 s old, and those of an idle queue older.
void add_counted(amqp::Channel& channel, std::string const& vhost, Contents& contents, base::TimePoint deadline)
{
    for (auto& [name, content] : contents) {
        if (name.first != vhost) {
            continue;
        }
        try {
            auto const state = channel.declare_queue({.name = name.second, .passive = true, .arguments = {}}, deadline);
            content.messages = std::max<std::uint64_t>(content.messages.value_or(0), state.messages);
        } catch (amqp::Failure const& failure) {
            if (failure.kind() != amqp::FailureKind::channel_closed) {
                throw;
            }
            channel.reopen(deadline); // it is gone, or exclusive
        }
    }
}

void add_counted(session::Session& session, Contents& contents)
{
    std::set<std::string> vhosts;
    for (auto const& [name, content] : contents) {
        vhosts.insert(name.first);
    }
    auto const deadline =
        std::min<base::TimePoint>(session.deadline(base::milliseconds::max()), session.clock.now() + k_patience);
    for (auto const& vhost : vhosts) {
        auto settings = session.settings();
        settings.vhost = vhost;
        try {
            client::Connector connector(settings, {.dial = client::make_dial(settings, session.credentials(), "policy"),
                                                   .clock = session.clock,
                                                   .stop = session.stop});
            auto const attempt = connector.connect(deadline);
            add_counted(*attempt.channel, vhost, contents, deadline);
            attempt.channel->close(deadline);
        } catch (base::Error const& error) {
            session.console.detail(fmt::format("vhost \"{}\": could not check its queues: {}", vhost, error.what()));
        }
    }
}

} // namespace

std::vector<Loss> count_losses(session::Session& session, session::Management& api, std::vector<Loss> limits)
{
    Contents contents;
    for (auto const& limit : limits) {
        contents[{limit.vhost, limit.queue}];
    }
    if (!contents.empty()) {
        add_told(api, contents);
        add_counted(session, contents);
    }
    return losses_of(std::move(limits), contents);
}

} // namespace rmqha::policy
