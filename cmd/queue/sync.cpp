#include "cmd/cli/change.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/queue/commands.hpp"

#include "base/advice.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "queues/mirror_sync.hpp"
#include "session/management.hpp"
#include "session/tags.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>

namespace rmqha::cmd {

namespace {

constexpr auto k_sync_pause = std::chrono::milliseconds(500); ///< between two looks
/// What the broker says of a synchronisation is up to 5 s old.
constexpr auto k_stale = std::chrono::seconds(15);

struct SyncOptions {
    queues::Choice choice;
    bool cancel = false;
};

void refuse_without_mirroring(session::Management& api)
{
    if (!api.get(management::path::k_deprecated_features, management::read_mirroring, "features")) {
        throw base::Error(base::ExitCode::data,
                          "queue sync: this broker has no mirrored queues; RabbitMQ 4 removed them",
                          base::advice("Members of quorum queues and streams catch up on their own. See `{}`.",
                                       base::command("rmqha queue status")));
    }
}

bool mirrored(management::Queue const& queue)
{
    return queue.mirrors && !queue.mirrors->empty();
}

bool synchronised(management::Queue const& queue)
{
    return health::unsynchronised_mirrors(queue).empty();
}

void tell(Context& context, management::Queue const& queue, char const* outcome, bool changed = true)
{
    if (context.wants_table()) {
        context.console.answer_line(fmt::format("{}: {}", health::queue_label(queue), outcome));
    } else {
        auto const json = output::document({{"vhost", queue.vhost}, {"name", queue.name}, {"outcome", outcome}});
        context.console.answer(output::to_text(with_changed(context, json, changed), false));
    }
}

/// Starts it and waits for its end.
void synchronise(Context& context, session::Management& api, management::Queue const& queue)
{
    auto const started = context.clock.now();
    queues::start_sync(api, queue);
    for (auto seen = started;;) {
        auto const now = api.get(path_of(queue), management::read_queue, health::queue_label(queue));
        if (!mirrored(now)) {
            throw base::Error(base::ExitCode::unavailable,
                              fmt::format("{}: has no mirrors left", health::queue_label(queue)),
                              base::advice("Bring their nodes back. See `{}`.", base::command("rmqha monitor status")));
        }
        if (synchronised(now)) {
            context.console.clear_progress();
            tell(context, queue, "synchronised");
            return;
        }
        if (now.state == "syncing") {
            seen = context.clock.now();
            if (now.synchronised_messages && now.messages) {
                context.console.progress(fmt::format("{}: {} of {} messages", health::queue_label(queue),
                                                     base::format_count(*now.synchronised_messages),
                                                     base::format_count(*now.messages)));
            }
        } else if (context.clock.now() - seen > k_stale) {
            throw base::Error(
                base::ExitCode::unavailable,
                fmt::format("{}: synchronisation stopped before it was complete", health::queue_label(queue)),
                "Check the log of the queue's leader: an alarm, a lost mirror and a cancel command all stop it.");
        }
        if (context.clock.now() >= api.deadline()) {
            throw base::Error(base::ExitCode::timeout,
                              fmt::format("{}: the deadline passed; synchronisation continues on the broker",
                                          health::queue_label(queue)),
                              base::advice("Check it with `{}`, or stop it with `{}`.",
                                           base::command("rmqha queue status"),
                                           base::command("rmqha queue sync --cancel")));
        }
        context.clock.sleep_until(context.clock.now() + k_sync_pause, context.stop);
    }
}

/// Starts or stops its synchronisation, or tells why there is no need.
void deal_with(Context& context, session::Management& api, management::Queue const& queue, SyncOptions const& options)
{
    if (context.dry_run()) {
        tell(context, queue,
             options.cancel        ? "would be cancelled"
             : synchronised(queue) ? "synchronised already"
                                   : "would be synchronised");
    } else if (options.cancel) {
        queues::cancel_sync(api, queue);
        tell(context, queue, "cancelled, if it was under way");
    } else if (synchronised(queue)) {
        tell(context, queue, "synchronised already", false);
    } else {
        synchronise(context, api, queue);
    }
}

base::ExitCode sync(Context& context, SyncOptions const& options)
{
    check_queue_choice(options.choice);
    constexpr auto k_endless = base::milliseconds::max(); // as long as it takes
    session::Management api(context, k_endless);
    refuse_without_mirroring(api);
    auto chosen = chosen_queues(context, queues::read_vhost_view(context), options.choice);
    auto& console = context.console;
    if (options.choice.names.empty()) { // all, or by pattern: those it is about
        std::erase_if(chosen, [](auto const& one) { return !mirrored(one.queue); });
        if (chosen.empty()) {
            console.note("no mirrored queue matches: nothing to do");
            return base::ExitCode::ok;
        }
        std::erase_if(chosen, [&](auto const& one) { return !options.cancel && synchronised(one.queue); });
    }
    if (chosen.empty()) {
        console.note("every mirror is synchronised: nothing to do");
    } else if (!context.dry_run()) {
        session::require_tag(context, "synchronising mirrors", "administrator");
    }
    for (auto const& one : chosen) {
        if (!mirrored(one.queue)) {
            throw base::Error(base::ExitCode::data, fmt::format("{} has no mirror", health::queue_label(one.queue)),
                              one.queue.type == "classic" ? base::advice("Add mirrors by policy: see `{}`.",
                                                                         base::command("rmqha policy set-ha --help"))
                                                          : "Its members catch up on their own.");
        }
    }
    std::size_t done = 0;
    std::vector<base::ExitCode> failures;
    try {
        for (auto const& one : chosen) {
            try {
                deal_with(context, api, one.queue, options);
                ++done;
            } catch (base::Error const& error) {
                if (error.code() == base::ExitCode::denied || context.clock.now() >= api.deadline()) {
                    throw; // the rest would fare no better
                }
                api.get(management::path::k_whoami, management::read_whoami, "user"); // throws when no node answers
                console.clear_progress();
                console.error(error.what(), error.hint());
                failures.push_back(error.code());
            }
        }
    } catch (base::Error const&) {
        console.clear_progress();
        if (chosen.size() > 1) {
            console.note(
                fmt::format("{} of {} queues are done", base::format_count(done), base::format_count(chosen.size())));
        }
        throw;
    } catch (base::Interrupted const&) {
        console.clear_progress();
        console.note(fmt::format("{} of {} queues are done; the broker continues with the current one",
                                 base::format_count(done), base::format_count(chosen.size())));
        throw;
    }
    return failures.empty()                  ? base::ExitCode::ok
           : failures.size() < chosen.size() ? base::ExitCode::partial
                                             : failures.front();
}

} // namespace

void add_queue_sync(Command queue)
{
    auto const options = std::make_shared<SyncOptions>();
    auto const sub = queue.add_command(
        "sync", "Synchronise mirrors of classic queues, up to RabbitMQ 3.13; the queue accepts no messages meanwhile");
    add_queue_choice(sub, options->choice, "all queues of the vhost with an unsynchronised mirror");
    sub.add_flag("--cancel", options->cancel, "cancel running synchronisations instead");
    sub.set_examples({{"rmqha queue sync orders", "show progress until it is complete"},
                      {"rmqha queue sync --all --dry-run", "show which queues would be synchronised"}});
    sub.set_action({needs::k_api | Need::heartbeat, Effect::changes, Scope::vhost}, without_question(sync), options);
}

} // namespace rmqha::cmd
