#include "transfer/move.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "release/features.hpp"
#include "session/connection.hpp"
#include "session/identity.hpp"
#include "topology/dead_letters.hpp"
#include "transfer/move_run.hpp"
#include "transfer/scan.hpp"
#include "transfer/verify.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

bool MoveReport::may_lack_amqp10_fields() const
{
    return alterations.amqp10 > 0 || std::ranges::count(differences, k_amqp10_key, &topology::Difference::key) > 0;
}

Move::Run::Run(session::Session& here, session::Session& there, MoveOrder order)
    : m_here(here),
      m_there(there),
      m_order(std::move(order)),
      m_deadline(session::deadline_after_login(here, base::milliseconds::max())),
      m_source_amqp(here, {.command = fmt::format("queue {}", m_order.verb())}),
      m_target_amqp(there, {.command = fmt::format("queue {}", m_order.verb()), .quiet = true, .unstoppable = true}),
      m_source(m_order.preview ? inspect_queue(here, m_source_amqp, m_order.from)
               : m_order.stands_alone && !m_order.follow
                   ? inspect_for_all(here, m_source_amqp, m_order.from, here.clock.now(), m_order.count)
                   : inspect_for_reading(here, m_source_amqp, m_order.from)),
      m_browsing(m_source, mark_path(here.settings(), m_order.from)),
      m_router(there, m_target_amqp, accepts(k_temporary_relay_key) || m_order.keys == Keys::kept ? source_name() : "",
               [this] { return model(); }),
      m_report{.copy = m_order.copy, .from = {m_order.from, m_source.vhost, {}}, .to = {}}
{
    m_report.retry = m_order.retry;
    m_report.is_from_stream = m_source.is_stream();
    m_report.where = m_order.selection.texts();
    check_source();
    if (!m_order.to.empty()) {
        session::Amqp interruptible(there, {.command = fmt::format("queue {}", m_order.verb())});
        try {
            m_target = inspect_queue(there, interruptible, m_order.to);
        } catch (base::Error const& error) {
            throw about_target(error, here, there);
        }
        if (m_order.verify && m_order.stands_alone) {
            require_verifiable(*m_target);
        }
        m_target_had = m_target->ready;
        auto const& context = there.settings().context;
        m_report.to = {m_order.to, m_target->vhost, context == here.settings().context ? "" : context};
    }
    m_room = plan_room({.order = m_order,
                        .target = m_target ? &*m_target : nullptr,
                        .returns_are_costly = m_browsing.has_low_limit() || m_browsing.is_marked()});
    if (!empty() || is_endless()) {
        find_source_differences();
        find_differences();
    }
    m_source_amqp.disconnect();
}

/// Runs that do not exclude each other must not share a relay.
std::string Move::Run::source_name() const
{
    bool const is_foreign = m_order.stands_alone && m_here.settings().context != m_there.settings().context;
    return fmt::format("{}/{}{}{}", m_source.vhost, m_order.from, m_order.to.empty() ? "\nto origin" : "",
                       is_foreign ? "\n" + config::cluster_label(m_here.settings()) : "");
}

void Move::Run::check_source()
{
    if (m_source.is_stream() && !m_order.copy) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format("queue \"{}\" is a stream, which keeps its messages", m_order.from),
                          base::advice("Copy them with `{}`.", base::command("rmqha queue copy")));
    }
    if (m_source.is_stream()) {
        m_here.console.note("the offsets that consumers have stored in the stream are not copied");
    }
    if (m_source.consumers > 0 && !m_source.is_stream() && !m_order.same_queue) {
        bool const single = m_source.behavior && m_source.behavior->single_active_consumer;
        m_here.console.warn(
            single ? fmt::format("queue \"{}\" has a single active consumer, which receives all its messages",
                                 m_order.from)
                   : fmt::format("queue \"{}\" has {}, which may hold some of its messages and give them back later",
                                 m_order.from, base::counted(m_source.consumers, "other consumer")));
    }
    m_evidence = {.before = m_source.ready,
                  .count = m_order.count,
                  .selects = is_selective(),
                  .removes = !m_order.copy,
                  .empties = !m_order.copy && !is_selective() && !m_order.to.empty(),
                  .leaves_unreadable = accepts(Scan::k_unreadable_key)};
    if (m_order.stands_alone && !m_order.preview && !m_source.is_stream()) {
        warn_of_spare(m_here, m_source);
        auto const count = last_count(m_here, m_source);
        m_evidence.held = held_by_others(m_here, m_source, count, !m_order.follow && !m_order.count);
        m_evidence.unreadable = count.withheld.lower_bound();
        if (!count.withheld && may_withhold(m_source) && !m_order.follow && !m_order.count &&
            !m_evidence.leaves_unreadable) {
            warn_of_unknown_withheld(m_here, m_source);
        }
    }
}

topology::Model const* Move::Run::model()
{
    if (!m_model) {
        m_model = !m_target || m_target->behavior ? vhost_model(m_there) : nullptr;
    }
    return m_model->get();
}

Comparison Move::Run::comparison()
{
    auto const& target = m_target.value();
    bool const routes_matter = target.behavior && target.behavior->dead_letter_exchange &&
                               (!m_order.compared || m_order.preview || !m_router.may_relay(m_order.to));
    return {.source = m_source,
            .target = target,
            .model = routes_matter ? model() : nullptr,
            .same_vhost = session::share_a_node(m_here.settings(), m_there.settings())};
}

void Move::Run::find_source_differences()
{
    // A move gives nothing back, unless the target refuses messages in a way that cannot be foreseen.
    bool const may_give_back = !m_target || !m_target->behavior || m_target->behavior->max_length_bytes ||
                               (m_target->behavior->dead_letter_exchange && m_target->behavior->message_ttl);
    bool const gives_back = m_order.copy || is_selective();
    bool const is_near_limit = may_give_back && !m_order.compared && m_browsing.is_marked();
    std::ranges::copy_if(m_browsing.objections(), std::back_inserter(m_report.differences),
                         [&](auto const& one) { return gives_back || (is_near_limit && one.key == Browsing::k_key); });
    if (m_order.copy && !is_selective() && !m_source.behavior && m_browsing.cost()) {
        m_report.differences.push_back(
            {.object = m_source.object(),
             .key = Browsing::k_key,
             .text = "a copy may count as a failed delivery, and its delivery limit is not known",
             .vhost = m_source.vhost});
    }
    auto const clients = m_source.behavior && release::has(m_source.version, release::Feature::native_amqp10)
                             ? amqp10_connections(m_here).lower_bound()
                             : 0;
    if (clients > 0) {
        m_report.differences.push_back(
            {.impact = m_order.keeps_intact ? topology::Impact::loss : topology::Impact::change,
             .object = m_source.object(),
             .key = k_amqp10_key,
             .text = fmt::format("its vhost has {}. Messages published over AMQP 1.0 lose subject, to, group-sequence, "
                                 "absolute-expiry-time and the types of their IDs",
                                 base::counted(clients, "AMQP 1.0 connection")),
             .remedy = "A shovel with the protocol amqp10 on both sides keeps them.",
             .vhost = m_source.vhost});
    }
}

/// No message is read for this: the bindings of the source show which keys its messages are likely to have.
std::optional<std::string> Move::Run::key_without_exchange()
{
    Inflows inflows(m_there, m_order.to, [](std::string const& /*exchange*/) { return true; });
    for (auto const& binding : bindings_into(m_here, m_order.from)) {
        if (!is_relay(binding.source) && binding.routing_key != m_order.to &&
            inflows.exchange_for(binding.source, binding.routing_key) == nullptr) {
            return binding.routing_key;
        }
    }
    return std::nullopt;
}

void Move::Run::find_differences()
{
    auto& found = m_report.differences;
    if (!m_target) {
        if (model() == nullptr) {
            found.push_back({.impact = topology::Impact::unknown,
                             .object = m_source.object(),
                             .key = k_unknown_target,
                             .text =
                                 "without the management API it is not known whether the queues that its dead letters "
                                 "go back to have room for them",
                             .vhost = m_source.vhost});
        }
        return;
    }
    if (!m_order.compared) {
        auto const more = target_differences(comparison(), is_endless() ? m_order.count : std::optional(messages()));
        for (auto one : more) {
            bool const endangers = m_order.keeps_intact && (one.key == "auto-delete" || one.key == "durable");
            one.impact = endangers ? topology::Impact::loss : one.impact;
            found.push_back(std::move(one));
        }
    }
    auto const add = [&](topology::Difference difference) {
        difference.object = m_target->object();
        difference.vhost = m_target->vhost;
        found.push_back(std::move(difference));
    };
    if (m_order.keeps_intact && m_source.behavior && is_delay_queue(*m_source.behavior) && m_source.consumers == 0 &&
        m_target->behavior) {
        if (base::milliseconds const delay(m_target->behavior->message_ttl.value_or(0)); delay > k_harmless_delay) {
            add({.impact = topology::Impact::loss,
                 .key = "delay-queue",
                 .text = fmt::format("the delay of the messages starts again there: they arrive up to {} late",
                                     base::format_duration(delay))});
        }
    }
    if (m_room.max_bytes) {
        m_target_bytes = target_bytes();
    }
    if (m_room.max_bytes && m_target->behavior.value().overflow == topology::Overflow::drop_head) {
        add({.impact = m_target_bytes ? topology::Impact::note : topology::Impact::unknown,
             .key = "max-length-bytes",
             .text = fmt::format("above {} it drops its oldest messages{}", base::format_size(*m_room.max_bytes),
                                 m_target_bytes ? ", so rmqha stops at that limit"
                                                : ", and it is not known how much it holds")});
    }
    if (auto const key = m_order.preview && m_order.keys == Keys::as_needed ? key_without_exchange() : std::nullopt) {
        add({.impact = topology::Impact::note,
             .key = k_exchange_key,
             .text = lost_exchange_text(*key),
             .remedy = "They will show an exchange rmqha.move.*, which stays bound to the queue; --replace-key avoids "
                       "that."});
    }
    if (m_order.preview ? !has_tag(m_there, "administrator") : !m_router.may_relay(m_order.to)) {
        add({.impact = m_order.preview ? topology::Impact::note : topology::Impact::change,
             .key = "routing-key",
             .text = fmt::format("{} the header CC is removed, and a routing key that may be the name of another "
                                 "queue is replaced",
                                 m_order.preview ? "if this user may not declare an exchange,"
                                                 : "this user may not declare an exchange, so"),
             .remedy = "To keep both, grant configure, write and read on ^rmqha\\.move\\. and write on the queue."});
    }
}

Move::Move(session::Session& here, session::Session& there, MoveOrder order)
    : m_run(std::make_unique<Run>(here, there, std::move(order)))
{
}

Move::~Move() = default;

std::uint64_t Move::messages() const
{
    return m_run->messages();
}

bool Move::empty() const
{
    return m_run->empty();
}

std::string Move::why_target_unknown() const
{
    return m_run->why_target_unknown();
}

std::vector<topology::Difference> Move::obstacles() const
{
    return m_run->obstacles();
}

MoveReport const& Move::report() const noexcept
{
    return m_run->report();
}

void Move::run(MoveProgress const& progress)
{
    m_run->run(progress);
}

} // namespace rmqha::transfer
