#include "transfer/verify.hpp"

#include "output/console.hpp"
#include "session/amqp.hpp"
#include "transfer/browsing.hpp"
#include "transfer/check.hpp"
#include "transfer/safety_copy.hpp"
#include "transfer/withheld.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

namespace {

/// Empty when it can be verified.
std::string why_not_verified(QueueFacts const& facts, Browsing const& browsing, Verification const& verification)
{
    if (facts.consumers > 0) {
        return "it has consumers";
    }
    if (facts.is_stream()) {
        return "it is a stream";
    }
    bool const spares_limit = verification.spares_deliveries && browsing.counts_returns();
    for (auto const& one : browsing.objections()) {
        if (spares_limit || one.key != Browsing::k_key) {
            return one.text;
        }
    }
    if (!spares_limit) {
        return "";
    }
    if (!facts.behavior) {
        return "reading may count as a failed delivery, and its delivery limit is not known";
    }
    return verification.had_messages
               ? "reading counts as a failed delivery, and its earlier messages may be at the delivery limit"
               : "";
}

} // namespace

std::optional<std::uint64_t> verify_queue(session::Session& session, Verification const& verification,
                                          std::vector<std::uint64_t> expected)
{
    auto options = verification.reading;
    session::Amqp amqp(session, {.command = "queue verify"});
    auto const facts = inspect_for_reading(session, amqp, options.queue);
    amqp.disconnect();
    Browsing const browsing(facts, mark_path(session.settings(), options.queue));
    auto const not_verified = [&](std::string const& reason) {
        session.console.warn_incomplete(fmt::format("queue \"{}\" is not verified: {}", options.queue, reason));
        return std::nullopt;
    };
    if (auto const reason = why_not_verified(facts, browsing, verification); !reason.empty()) {
        return not_verified(reason);
    }
    browsing.configure(options);
    options.idle_timeout = std::max(options.idle_timeout.value_or(k_stall_time), k_stall_time);
    if (facts.ready > 0) { // a busy quorum queue says 0
        options.count = facts.ready;
    }
    SafetyCopy copy(session, facts, {.accepted = verification.accepted});
    copy.guard(options);
    auto const checked = check_queue({amqp.connector(), session.stop, session.clock}, options, std::move(expected));
    browsing.record(checked.most_returns);
    auto const dropped = copy.finish().messages;
    if (checked.missing > 0 && dropped == 0 && checked.read != options.count &&
        amqp.queue_state(options.queue).messages > checked.read) {
        return not_verified("it did not deliver all its messages in time");
    }
    if (checked.missing > 0 && dropped == 0 && may_withhold(facts)) {
        if (auto const withheld = withheld_after(session, facts, session.clock.now()); withheld >= checked.missing) {
            return not_verified(fmt::format("it has {}, which cannot be read", withheld_text(*withheld)));
        }
    }
    return checked.missing + dropped;
}

void require_verifiable(QueueFacts const& target)
{
    if (target.is_stream()) {
        throw base::Error(
            base::ExitCode::usage,
            fmt::format("--verify: \"{}\" is a stream, which stores messages in another form", target.queue.name),
            "Nothing was published. Leave out --verify.");
    }
}

} // namespace rmqha::transfer
