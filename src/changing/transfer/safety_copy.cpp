#include "transfer/safety_copy.hpp"

#include "amqp/property_list.hpp"
#include "base/file.hpp"
#include "base/poll.hpp"
#include "base/random.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "session/amqp.hpp"
#include "transfer/address.hpp"
#include "transfer/browsing.hpp"
#include "transfer/put_back.hpp"
#include "transfer/room.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

namespace {

std::filesystem::path safety_folder()
{
    return base::state_home() / "safety-copies";
}

/// The names of a queue's files begin with this.
std::string safety_prefix(session::Session& session, std::string const& queue)
{
    return mark_path(session.settings(), queue).filename().string() + "-";
}

/// A run that is killed leaves its file unfinished, and its messages go back with its connection.
void warn_of_killed_runs(session::Session& session, QueueFacts const& facts)
{
    std::error_code ignored;
    for (auto const& entry : std::filesystem::directory_iterator(safety_folder(), ignored)) {
        auto file = entry.path();
        if (file.extension() != ".part" ||
            !file.filename().string().starts_with(safety_prefix(session, facts.queue.name))) {
            continue;
        }
        try {
            dumpfile::Writer writer(file.replace_extension(), {}, session.stop); // throws while that run goes on
            auto const messages = writer.contents().messages();
            if (messages == 0) {
                writer.discard();
                continue;
            }
            writer.end_queue({});
            writer.end_file();
            writer.publish();
            session.console.warn(base::advice(
                "queue \"{}\" may have dropped up to {} at its delivery limit when an earlier run was killed. "
                "If they are missing, put them back with `{}`",
                facts.queue.name, base::counted(messages, "message"),
                queue_command(session, {"load", {file.string()}}, facts.vhost)));
        } catch (base::Error const& error) {
            session.console.detail(error.what());
        }
    }
}

} // namespace

std::uint64_t room_for(session::Session& session, QueueFacts const& facts, std::uint64_t messages)
{
    constexpr std::uint64_t k_properties_size = 1024;
    messages = std::min(messages, facts.ready);
    if (messages == 0) {
        return 0;
    }
    auto const bytes = facts.behavior ? last_ready_bytes(session, facts) : 0;
    return std::min(bytes, 2 * messages * (bytes / facts.ready + 1)) + messages * k_properties_size;
}

SafetyCopy::SafetyCopy(session::Session& session, QueueFacts facts, Options const& options)
    : m_session(session),
      m_facts(std::move(facts)),
      m_is_optional(options.accepted.contains(k_key)),
      m_puts_back(options.puts_back),
      m_counts_nacks(Browsing(m_facts, {}).counts_returns()),
      m_at_risk_from(Browsing(m_facts, {}).at_risk_from())
{
    if (!m_at_risk_from) {
        return;
    }
    try {
        warn_of_killed_runs(session, m_facts);
        m_room = room_for(session, m_facts, options.in_flight.value_or(m_facts.ready));
        open();
    } catch (base::Error const& error) {
        if (m_writer) {
            m_writer->discard();
            m_writer.reset();
        }
        m_error = error;
        require_secure();
    }
}

SafetyCopy::~SafetyCopy()
{
    finish();
}

void SafetyCopy::open()
{
    auto const id = base::random_name();
    m_file = safety_folder() / fmt::format("{}{}.dump", safety_prefix(m_session, m_facts.queue.name), id);
    m_writer.emplace(m_file,
                     dumpfile::FileHeader{.id = id,
                                          .created = base::format_time(m_session.clock.wall()),
                                          .command = "safety copy",
                                          .cluster = config::cluster_label(m_session.settings()),
                                          .vhost = m_facts.vhost,
                                          .queues = {m_facts.queue.name}},
                     m_never);
    m_writer->reserve(m_room);
    m_writer->begin_queue({.queue = m_facts.queue, .version = m_facts.version});
}

void SafetyCopy::guard(messaging::ConsumeOptions& options)
{
    options.guard = m_at_risk_from ? this : nullptr;
}

void SafetyCopy::delivered(amqp::Delivery const& delivery)
{
    bool const is_encoded = !delivery.encoded_properties.empty();
    auto const returns = !delivery.redelivered ? 0
                         : is_encoded          ? returns_of(delivery.encoded_properties)
                                               : returns_of(delivery.properties.headers);
    if (!m_at_risk_from || returns < *m_at_risk_from) {
        return;
    }
    m_tags.push_back(delivery.delivery_tag);
    m_is_safe.push_back(false);
    m_is_synced = false;
    write([&](dumpfile::Writer& writer) {
        if (is_encoded) {
            return writer.add(delivery);
        }
        auto copy = delivery;
        copy.encoded_properties = amqp::encoded(delivery.properties);
        writer.add(copy);
    });
}

void SafetyCopy::acknowledged(std::uint64_t tag, bool multiple)
{
    auto const open = m_tags.begin() + static_cast<std::ptrdiff_t>(m_first_open);
    auto const end = static_cast<std::size_t>(std::upper_bound(open, m_tags.end(), tag) - m_tags.begin());
    for (auto i = multiple || end == m_first_open ? m_first_open : end - 1; i < end; ++i) {
        if (!m_is_safe[i] && (multiple || m_tags[i] == tag)) {
            m_is_safe[i] = true;
            ++m_safe;
            ++m_acknowledged;
        }
    }
    m_first_open = multiple ? end : m_first_open;
}

void SafetyCopy::returned(bool by_nack)
{
    for (; m_first_open < m_tags.size(); ++m_first_open) {
        if (by_nack && !m_counts_nacks && !m_is_safe[m_first_open]) {
            m_is_safe[m_first_open] = true;
            ++m_safe;
        }
    }
}

void SafetyCopy::write(std::function<void(dumpfile::Writer&)> const& change)
{
    try {
        if (!m_error && m_writer) {
            change(*m_writer);
        }
    } catch (base::Error const& error) {
        m_error = error;
    }
}

void SafetyCopy::secure()
{
    constexpr std::uint64_t k_least_compacted = 64U << 20U; // bytes
    write([this](dumpfile::Writer& writer) {
        if (writer.contents().size > k_least_compacted && m_safe > m_tags.size() / 4 * 3) {
            compact();
        } else if (!std::exchange(m_is_synced, true)) {
            writer.sync();
        }
    });
}

void SafetyCopy::require_secure()
{
    if (m_error && !m_is_optional) {
        throw base::Error(base::ExitCode::unavailable,
                          fmt::format("queue \"{}\" may drop messages that are requeued, and no safety copy can be "
                                      "kept: {}",
                                      m_facts.queue.name, m_error->what()),
                          fmt::format("Make room there, or set XDG_STATE_HOME to another directory. To read the queue "
                                      "without a copy, add --accept {}.",
                                      k_key));
    }
}

/// Replaces the file by one without the messages that are safe. After a failure the old one is still in use.
void SafetyCopy::compact()
{
    m_writer.value().sync();
    auto const old_file = m_file;
    auto old_writer = std::exchange(m_writer, std::nullopt);
    std::vector<std::uint64_t> tags;
    std::size_t first_open = 0;
    try {
        open();
        dumpfile::Reader reader(dumpfile::part_of(old_file), m_never);
        amqp::Delivery message;
        for (std::size_t i = 0; i < m_tags.size() && reader.next(message); ++i) {
            if (!m_is_safe[i]) {
                m_writer.value().add(message);
                tags.push_back(m_tags[i]);
                first_open += i < m_first_open ? 1 : 0;
            }
        }
        m_writer.value().sync();
    } catch (base::Error const&) {
        if (m_writer) {
            m_writer->discard();
        }
        m_file = old_file;
        m_writer = std::move(old_writer);
        throw;
    }
    old_writer.value().discard();
    m_tags = std::move(tags);
    m_is_safe.assign(m_tags.size(), false);
    m_safe = 0;
    m_first_open = first_open;
}

/// Other clients change the length of the queue too, and then it proves nothing.
std::optional<std::uint64_t> SafetyCopy::count_missing()
{
    auto const expected = rest_of(m_facts.ready, m_acknowledged);
    auto const timeout = k_stall_time + base::milliseconds(m_tags.size() / 10);
    amqp::QueueState state;
    try {
        session::Amqp amqp(m_session,
                           {.command = "queue counts", .timeout = timeout, .quiet = true, .unstoppable = true});
        base::poll_until({m_session.clock, m_never, m_session.clock.now() + timeout, base::milliseconds(50)}, [&] {
            state = amqp.queue_state(m_facts.queue.name);
            return state.messages >= expected || m_facts.consumers > 0;
        });
    } catch (base::Error const& error) {
        m_session.console.detail(error.what());
        return std::nullopt;
    }
    bool const is_in_use = m_facts.consumers + state.consumers > 0 || state.messages > expected || expected == 0;
    return is_in_use ? std::nullopt : std::optional(expected - state.messages);
}

/// Returns the command that loads it.
QueueCommand SafetyCopy::keep_file()
{
    bool is_finished = false;
    write([&](dumpfile::Writer& /*writer*/) {
        if (m_safe > 0) {
            m_room = 0;
            compact();
        }
        auto& writer = m_writer.value();
        writer.end_queue({});
        writer.end_file();
        writer.publish();
        is_finished = true;
    });
    if (is_finished) {
        return {"load", {m_file.string()}};
    }
    return {"load", {dumpfile::part_of(m_file).string()}, {"--accept", "damaged"}};
}

void SafetyCopy::report(std::optional<std::uint64_t> dropped, std::uint64_t returned)
{
    auto const& name = m_facts.queue.name;
    auto const load = m_writer ? std::optional(keep_file()) : std::nullopt;
    bool const dead_letters = m_facts.behavior && m_facts.behavior->dead_letter_exchange;
    if (m_puts_back && load && !m_error && m_facts.behavior && !dead_letters &&
        put_back(m_session, m_facts, m_file, returned)) {
        std::filesystem::remove(m_file);
        // A nack that does not count drops nothing, and may have arrived just before the connection broke.
        return m_session.console.warn(fmt::format(
            "queue \"{0}\" {1} {2} at its delivery limit; rmqha has published {3} again, behind the others{4}", name,
            m_counts_nacks ? "dropped" : "may have dropped", base::counted(returned, "message"),
            returned == 1 ? "it" : "them", m_counts_nacks ? "" : ", so some may be there twice"));
    }
    m_dropped = {.messages = dropped.value_or(0), .file = load ? load->arguments.front() : ""};
    auto const copy = !load ? "No copy was saved."
                            : base::advice("{} To put them back, run `{}`.",
                                           m_error ? fmt::format("Only some may be saved: {}.", m_error->what())
                                           : dropped == returned ? "They are saved."
                                                                 : fmt::format("All {} that were requeued are saved.",
                                                                               base::format_count(returned)),
                                           queue_command(m_session, *load, m_facts.vhost));
    if (!dropped) {
        return m_session.console.warn(
            base::advice("the delivery limit of queue \"{}\" is not known, nor whether it has "
                         "dropped messages that were requeued. {}",
                         name, copy));
    }
    m_session.console.error(fmt::format("queue \"{}\" has {} {} that had reached the delivery limit", name,
                                        dead_letters ? "dead-lettered" : "dropped", base::counted(*dropped, "message")),
                            (dead_letters ? "Look for them in its dead-letter queue first. " : "") + copy);
}

Dropped const& SafetyCopy::finish() noexcept
{
    if (std::exchange(m_is_finished, true)) {
        return m_dropped;
    }
    try {
        std::uint64_t const returned = m_tags.size() - m_safe;
        auto const dropped = m_facts.behavior || returned == 0 ? std::optional(returned) : count_missing();
        if (dropped != std::uint64_t{0}) {
            report(dropped, returned);
        } else if (m_writer) {
            m_writer->discard();
        }
    } catch (...) { // NOLINT(bugprone-empty-catch): the file stays, and the next run reports it
    }
    return m_dropped;
}

} // namespace rmqha::transfer
