#include "dump/section_load.hpp"

#include "base/digest.hpp"
#include "base/file.hpp"
#include "base/poll.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "messaging/checkpoint.hpp"
#include "output/console.hpp"
#include "session/connection.hpp"
#include "topology/dead_letters.hpp"
#include "transfer/expiry_guard.hpp"
#include "transfer/hint.hpp"
#include "transfer/room.hpp"
#include "transfer/section_source.hpp"
#include "transfer/verify.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace rmqha::dump {

namespace {

using transfer::Ending;
using transfer::rest_of;

constexpr auto k_load_command = "queue load";

/// For --argument of `queue declare`; empty for a list or a table.
std::string argument_option(std::string const& name, std::string const& json)
{
    if (json.starts_with('"')) {
        return fmt::format("{}={}", name, topology::string_in(json));
    }
    if (json == "true" || json == "false") {
        return fmt::format("{}:bool={}", name, json);
    }
    return json.find_first_not_of("-0123456789") == std::string::npos ? fmt::format("{}:int={}", name, json) : "";
}

transfer::QueueFacts inspect_target(session::Session& session, session::Amqp& amqp, std::string const& name,
                                    topology::Queue const& dumped)
{
    try {
        return transfer::inspect_queue(session, amqp, name);
    } catch (base::Error const& error) {
        if (error.code() != base::ExitCode::no || dumped.type.empty()) {
            throw;
        }
        transfer::QueueCommand declare{"declare", {name}, {"--type", dumped.type}};
        std::vector<std::string> others; // that no option can give
        for (auto const& [key, value] : dumped.arguments) {
            if (auto const option = argument_option(key, value); option.empty()) {
                others.push_back(fmt::format("{}={}", key, value));
            } else if (key != "x-queue-type") {
                declare.options.insert(declare.options.end(), {"--argument", option});
            }
        }
        throw base::Error(error.code(), error.what(),
                          base::advice("Create it with `{}`, or name another queue.{}{}",
                                       transfer::queue_command(session, declare, session.settings().vhost),
                                       others.empty() ? "" : " The dumped queue also had ", fmt::join(others, ", ")));
    }
}

std::filesystem::path progress_path(config::Settings const& settings, std::string const& queue,
                                    SectionLoad::Place const& place)
{
    auto const key = fmt::format("{}\n{}\n{}\n{}\n{}", place.contents.header.id, place.section,
                                 config::cluster_label(settings), settings.vhost, queue);
    return base::state_home() / "loads" / fmt::format("{:016x}", base::digest(key));
}

} // namespace

SectionLoad::SectionLoad(session::Session& session, session::Amqp& amqp, LoadOptions const& options, Place place)
    : m_session(session), m_amqp(amqp), m_options(options), m_place(place)
{
    auto const& section = place.contents.sections.at(place.section);
    auto const& dumped = section.header.queue;
    m_target = inspect_target(session, amqp, options.to.empty() ? dumped.name : options.to, dumped);
    if (options.verify) {
        transfer::require_verifiable(m_target);
    }
    m_origin = origin_facts();
    m_progress_file = progress_path(session.settings(), m_target.queue.name, place);
    m_report = {.transfer = {.copy = true,
                             .from = {dumped.name, place.contents.header.vhost, {}},
                             .to = transfer::QueuePlace{m_target.queue.name, m_target.vhost, {}}},
                .messages = section.totals.messages};
    auto const progress = options.restart ? std::nullopt : base::read_file(m_progress_file);
    m_interrupted = progress.has_value();
    try {
        m_report.earlier = progress ? messaging::parse_checkpoint(*progress).position.messages : 0;
    } catch (base::Error const& error) {
        throw base::Error(error.code(), fmt::format("{}: {}", m_progress_file.string(), error.what()),
                          "It records an interrupted load. Load all messages again with --restart.");
    }
    m_report.transfer.account.remaining = rest_of(m_report.messages, m_report.earlier);
    if (m_report.transfer.account.remaining > 0) {
        find_differences();
    }
}

/// Messages that go back where they came from fare as they would have. Of another queue only its arguments are known.
transfer::QueueFacts SectionLoad::origin_facts() const
{
    auto const& header = m_place.contents.sections.at(m_place.section).header;
    auto const& vhost = m_place.contents.header.vhost;
    if (header.queue.name == m_target.queue.name && vhost == m_target.vhost &&
        header.queue.type == m_target.queue.type && header.queue.arguments == m_target.queue.arguments) {
        return m_target;
    }
    transfer::QueueFacts facts{.queue = header.queue, .vhost = vhost, .version = header.version};
    if (!header.queue.type.empty()) {
        facts.behavior = topology::Policies(header.version, vhost, {}).behavior(header.queue);
    }
    return facts;
}

topology::Model const* SectionLoad::model()
{
    if (!m_model) {
        m_model = m_target.behavior ? transfer::vhost_model(m_session) : nullptr;
    }
    return m_model->get();
}

transfer::Comparison SectionLoad::comparison()
{
    return {.source = m_origin,
            .target = m_target,
            .model = m_target.behavior && m_target.behavior->dead_letter_exchange ? model() : nullptr,
            .same_vhost = m_origin.vhost == m_target.vhost};
}

void SectionLoad::find_differences()
{
    auto& found = m_report.transfer.differences;
    found = transfer::target_differences(comparison(), m_report.transfer.account.remaining);
    for (auto& one : found) { // the remedies of a move
        if (one.key == "max-length" && !one.remedy.empty()) {
            one.remedy = "Raise the limit, or load the messages into another queue.";
        } else if (one.key == "delay-queue") {
            one.remedy = "Delete it, and run this command again to see how to declare it.";
        } else if (one.key == transfer::k_unknown_target) {
            one.remedy = "If it has no consumers, rmqha checks at the end that it has grown as it should.";
        }
    }
}

bool SectionLoad::run(dumpfile::Reader& reader, transfer::MoveProgress const& progress)
{
    auto& report = m_report.transfer;
    if (m_report.messages == 0 || (report.account.remaining == 0 && !m_options.verify)) {
        report.lost = m_options.verify ? std::optional<std::uint64_t>(0) : std::nullopt;
        return true;
    }
    session::Amqp amqp(m_session, {.command = k_load_command, .quiet = true, .unstoppable = true});
    bool const is_temporary = topology::is_accepted(transfer::k_temporary_relay_key, m_options.accepted);
    transfer::Router router(m_session, amqp, is_temporary ? m_progress_file.filename().string() : "",
                            [this] { return model(); });
    auto const clean_up = [&] {
        m_session.console.clear_progress();
        try {
            router.remove_relays();
        } catch (base::Error const& error) {
            m_session.console.warn(fmt::format("a temporary exchange rmqha.move.* may remain: {}", error.what()));
        }
        amqp.disconnect();
    };
    try {
        publish(reader, router, progress);
    } catch (...) {
        clean_up();
        throw;
    }
    clean_up();
    check_growth();
    if (report.account.remaining > 0 || report.tally.ending != Ending::complete) {
        return false;
    }
    if (m_options.verify) {
        messaging::ConsumeOptions reading;
        reading.queue = m_target.queue.name;
        reading.deadline = m_session.deadline(base::milliseconds::max());
        report.lost =
            transfer::verify_queue(m_session,
                                   {.reading = reading,
                                    .spares_deliveries = !topology::is_accepted("delivery-limit", m_options.accepted),
                                    .had_messages = m_target.ready > m_report.earlier,
                                    .accepted = m_options.accepted},
                                   std::move(m_published));
        report.account.lost = report.lost.value_or(0);
    }
    return true;
}

void SectionLoad::publish(dumpfile::Reader& reader, transfer::Router& router, transfer::MoveProgress const& progress)
{
    auto& report = m_report.transfer;
    auto const& queue = m_target.queue.name;
    auto const& settings = m_session.settings();
    m_target.ready = m_amqp.queue_state(queue).messages;
    m_amqp.disconnect();
    transfer::MoveOrder const order{.full_timeout = std::chrono::minutes(1), .accepted = m_options.accepted};
    auto const room = transfer::plan_room({.order = order, .target = &m_target});
    transfer::ExpiryGuard expiry(m_session);
    expiry.keep(queue, m_target.behavior);
    transfer::Forwarder forwarder(
        m_session, router,
        {.source = report.from.queue,
         .queue = queue,
         .keys = m_options.replaces_keys ? transfer::Keys::replaced : transfer::Keys::as_needed,
         .model = [this] { return model(); },
         .queues = comparison(),
         .accepted = m_options.accepted});
    transfer::SectionSourceOptions reading{.section = m_place.section,
                                           .messages = m_report.messages,
                                           .forward = std::bind_front(&transfer::Forwarder::forward, &forwarder),
                                           .remember = m_options.verify,
                                           .room_counts_properties = m_target.queue.type == "quorum"};
    if (room.max_length) {
        reading.room_messages = rest_of(*room.max_length, m_target.ready);
    }
    if (room.max_bytes) { // one whose size is not known counts as full
        reading.room_bytes = rest_of(*room.max_bytes, ready_bytes(m_session, m_target).value_or(*room.max_bytes));
    }
    transfer::SectionSource source(reader, reading);
    messaging::PublishOptions publishing{.window = m_options.window,
                                         .identify = false,
                                         .rate = m_options.rate,
                                         .blocked_timeout = settings.blocked_timeout,
                                         .nack_timeout = room.nack_timeout,
                                         .connection_attempts = settings.connection_attempts,
                                         .retry_delay = settings.retry_delay,
                                         .deadline = m_session.deadline(base::milliseconds::max())};
    if (router.may_relay(queue)) {
        publishing.prepare = router.take_declaration(queue);
    }
    base::make_folders(m_progress_file.parent_path());
    messaging::Checkpoint checkpoint({.path = m_progress_file, .target = {}, .window = m_options.window});
    publishing.before = checkpoint.record().position.messages;
    source.skip_to(checkpoint.record().position);

    auto connector = make_connector(m_session, k_load_command);
    messaging::Publisher publisher(
        connector, publishing,
        {.progress = [&](messaging::Ledger const& ledger, std::size_t in_flight,
                         std::string const& node) { progress(ledger, in_flight, node, m_report.messages); },
         .failed = {},
         .note = [this](std::string const& text) { m_session.console.note(text); }},
        m_session.stop, m_session.clock);
    auto const sum_up = [&] {
        auto const& ledger = publisher.ledger();
        auto const loaded = checkpoint.record().position.messages;
        auto& tally = report.tally;
        bool const refuses = ledger.nacked > 0 && m_target.behavior && m_target.behavior->has_length_limit();
        tally.done = ledger.confirmed;
        tally.repeated = ledger.maybe_duplicate;
        tally.ending = refuses || source.ran_out_of_room() ? Ending::target_full : Ending::complete;
        if (tally.ending == Ending::complete) {
            tally.failed = ledger.nacked + ledger.returned + ledger.refused + (source.objection().empty() ? 0 : 1);
            tally.first_failure = ledger.first_failure.empty() ? source.objection() : ledger.first_failure;
        }
        report.account = {.handled = rest_of(loaded, m_report.earlier),
                          .remaining = rest_of(m_report.messages, loaded)};
        report.alterations = forwarder.alterations();
        report.hazard_key = forwarder.hazard_key();
        report.reconnects = ledger.reconnects;
        report.elapsed = ledger.elapsed;
        if (!m_interrupted && ledger.confirmed == 0 && ledger.unknown == ledger.not_sent) {
            forget(); // nothing has arrived
        }
    };
    try {
        publisher.run(source, &checkpoint);
    } catch (...) {
        sum_up();
        throw;
    }
    sum_up();
    m_published = source.take_fingerprints();
}

/// A queue whose limits are not known confirms what it drops, too.
void SectionLoad::check_growth()
{
    constexpr auto k_timeout = std::chrono::seconds(10); // a stream counts late
    constexpr auto k_pause = std::chrono::milliseconds(100);
    auto& tally = m_report.transfer.tally;
    if (m_target.behavior || m_target.consumers > 0 ||
        topology::is_accepted(transfer::k_unknown_target, m_options.accepted)) {
        return;
    }
    auto const has_grown = [&] {
        auto const state = m_amqp.queue_state(m_target.queue.name);
        return state.consumers > 0 || state.messages >= m_target.ready + tally.done;
    };
    if (!base::poll_until({m_session.clock, m_session.stop, m_session.clock.now() + k_timeout, k_pause}, has_grown)) {
        tally.ending = Ending::target_drops;
        auto& account = m_report.transfer.account;
        account.unknown = std::exchange(account.handled, 0);
        forget(); // what was confirmed is not there
    }
}

void SectionLoad::forget() const noexcept
{
    std::error_code ignored;
    std::filesystem::remove(m_progress_file, ignored);
}

} // namespace rmqha::dump
