#include "site/tap_keeper.hpp"

#include "base/pattern.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "site/copy_headers.hpp"
#include "site/extra_bcc.hpp"
#include "site/taps.hpp"
#include "transfer/move.hpp"

#include <algorithm>

namespace rmqha::site {
namespace {

bool may_match(topology::Model const& model, topology::Binding const& binding, std::string const& key)
{
    auto const* const exchange = model.exchange(binding.source);
    auto const type = exchange != nullptr ? exchange->type : "";
    return type == "direct" ? binding.routing_key == key
                            : type != "topic" || topology::topic_matches(binding.routing_key, key);
}

transfer::Selection selection_of(std::set<std::string> const& keys)
{
    return transfer::Selection({"routing-key~" + base::pattern_for({keys.begin(), keys.end()})});
}

} // namespace

TapKeeper::TapKeeper(Pair& pair, std::string vhost, std::string queue, bool was_busy)
    : m_pair(pair), m_vhost(std::move(vhost)), m_queue(std::move(queue)), m_is_busy(was_busy)
{
}

void TapKeeper::change(topology::Binding const& tap, Stage stage)
{
    auto const title = fmt::format(R"({}: binding from "{}" with key "{}" for its link)", queue_title(m_vhost, m_queue),
                                   tap.source, tap.routing_key);
    apply_link_change(m_pair.active(),
                      {.deletes = stage == Stage::unbind, .vhost = m_vhost, .title = title, .binding = tap});
    m_pair.session().console.note(fmt::format("{} {}", title, stage == Stage::unbind ? "deleted" : "added"));
}

void TapKeeper::follow(topology::Model const& model, QueueCoverage const* queue, Holder& holder)
{
    auto const link = link_exchange(m_pair.record().active, m_queue);
    bool const is_for_setup = queue != nullptr && (queue->uses_extra_bcc || has_extra_bcc(model, m_queue) ||
                                                   (queue->bindings.empty() && queue->gap != Gap::default_exchange));
    struct {
        std::vector<topology::Binding> missing, stale;
    } changes;
    if (!is_for_setup && model.exchange(link) != nullptr) {
        auto const taps = taps_of(model, m_pair.record().active, m_queue);
        for (auto tap : queue != nullptr ? queue->bindings : std::vector<topology::Binding>{}) {
            tap.destination = {topology::Kind::exchange,
                               model.exchange(tap_exchange(m_queue)) != nullptr ? tap_exchange(m_queue) : link};
            if (std::ranges::none_of(taps, [&](auto const* one) { return match_alike(*one, tap); })) {
                changes.missing.push_back(tap);
            }
        }
        for (auto const* const tap : stale_taps(model, m_pair.record().active, m_queue)) {
            changes.stale.push_back(*tap);
        }
    }
    if (!changes.stale.empty()) {
        m_deleted = base::k_never;
        m_last_copy.reset();
        if (!std::exchange(m_is_busy, true)) {
            m_keys.emplace();
            m_stale = changes.stale;
            return;
        }
        std::ranges::copy(changes.stale, std::back_inserter(m_stale));
    }
    if (m_is_busy) {
        note_keys(model, holder);
    }
    holder.forget_keys();
    for (auto const& tap : changes.missing) {
        change(tap, Stage::tap);
    }
    for (auto const& tap : changes.stale) {
        change(tap, Stage::unbind);
    }
    m_deleted = std::min(m_deleted, m_pair.session().clock.now());
}

void TapKeeper::note_keys(topology::Model const& model, Holder const& holder)
{
    if (!m_keys || !holder.keys()) {
        m_keys.reset();
        return;
    }
    std::ranges::copy_if(*holder.keys(), std::inserter(*m_keys, m_keys->end()), [&](std::string const& key) {
        return std::ranges::any_of(m_stale, [&](topology::Binding const& tap) { return may_match(model, tap, key); });
    });
}

bool TapKeeper::has_all(Holder const& holder, std::uint64_t in_transit, base::TimePoint time)
{
    if (!m_last_copy && time >= m_deleted) {
        m_last_copy = holder.received() + in_transit;
    }
    return m_last_copy && (in_transit == 0 || holder.received() >= *m_last_copy);
}

void TapKeeper::set_aside(std::unique_ptr<Holder>& holder)
{
    auto& standby = m_pair.standby();
    if (auto const held = holder->held(); held > 0 && (!m_keys || !m_keys->empty())) {
        holder.reset();
        m_last_copy.reset();
        for (auto const end = standby.session().clock.now() + std::chrono::seconds(20);
             standby.queue_state(m_vhost, copy_queue(m_queue)).value_or(amqp::QueueState{}).messages < held &&
             standby.session().clock.now() < end;) {
            pause(standby.session(), std::chrono::milliseconds(100));
        }
        standby.call(m_vhost, [&](amqp::Channel& channel, base::TimePoint deadline) {
            channel.declare_queue(
                {.name = unrouted_queue(m_queue), .arguments = {{"x-queue-type", {std::string("quorum")}}}}, deadline);
        });
        transfer::Move move(standby.session(m_vhost), standby.session(m_vhost),
                            {.from = copy_queue(m_queue),
                             .to = unrouted_queue(m_queue),
                             .copy = true,
                             .compared = true,
                             .selection = m_keys ? selection_of(*m_keys) : transfer::Selection(),
                             .edit_properties = original_properties});
        move.run(nullptr);
        auto const& tally = move.report().tally;
        if (tally.failed > 0) {
            throw base::Error(base::ExitCode::partial, tally.first_failure);
        }
        standby.session().console.warn(fmt::format(
            "{} may have reached no queue after a binding was deleted; see {} at {}",
            base::counted(tally.done, "message"), queue_title(m_vhost, unrouted_queue(m_queue)), standby.title()));
    }
    m_is_busy = false;
    m_stale.clear();
}

} // namespace rmqha::site
