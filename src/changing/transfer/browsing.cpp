#include "transfer/browsing.hpp"

#include "base/digest.hpp"
#include "base/file.hpp"
#include "base/units.hpp"
#include "release/features.hpp"
#include "topology/counter.hpp"

#include <fmt/format.h>

#include <utility>

namespace rmqha::transfer {

namespace {

constexpr std::int64_t k_spared_returns = 3;     ///< of those that a queue allows, left to its consumers
constexpr std::int64_t k_lowest_safe_limit = 10; ///< a migration may read the same queue that often

} // namespace

Browsing::Browsing(QueueFacts facts, std::filesystem::path mark) : m_facts(std::move(facts)), m_mark(std::move(mark)) {}

void Browsing::configure(messaging::ConsumeOptions& options) const
{
    auto const& type = m_facts.queue.type;
    options.poll = m_facts.behavior ? m_facts.queue.auto_delete : type != "quorum" && type != "stream";
    options.nack_rest = type == "quorum" && release::has(m_facts.version, release::Feature::uncounted_nacks);
}

bool Browsing::counts_returns() const
{
    if (m_facts.queue.type == "classic" || m_facts.is_stream() ||
        release::has(m_facts.version, release::Feature::uncounted_nacks)) {
        return false;
    }
    return !m_facts.behavior ||
           m_facts.behavior->delivery_limit.value_or(topology::k_endless_deliveries) < topology::k_endless_deliveries;
}

bool Browsing::has_low_limit() const
{
    return counts_returns() && m_facts.behavior && m_facts.behavior->delivery_limit < k_lowest_safe_limit;
}

bool Browsing::is_marked() const
{
    std::error_code unknown;
    if (!counts_returns() || !std::filesystem::exists(m_mark, unknown)) {
        return false;
    }
    try { // the limit may have been raised since. Earlier versions wrote only the name.
        auto const text = base::read_file(m_mark).value_or("");
        auto const count = text.substr(std::min(m_facts.queue.name.size() + 1, text.size()));
        auto const returns = base::parse_integer(count.substr(0, count.find('\n')), 0, INT64_MAX);
        return !returns || !m_facts.behavior || returns >= worn_at();
    } catch (base::Error const&) {
        return true;
    }
}

std::vector<topology::Difference> Browsing::objections() const
{
    std::vector<topology::Difference> all;
    for (auto const& one : {limit(), delay()}) {
        if (one) {
            all.push_back(*one);
        }
    }
    return all;
}

std::optional<topology::Difference> Browsing::limit() const
{
    if (m_facts.ready == 0 || !(has_low_limit() || is_marked())) {
        return std::nullopt;
    }
    auto const limit = m_facts.behavior ? m_facts.behavior->delivery_limit : std::nullopt;
    auto const reason = !limit ? "its delivery limit is not known, and an earlier run found messages that were requeued"
                        : has_low_limit()
                            ? fmt::format("its delivery limit is only {}", *limit)
                            : fmt::format("an earlier run found messages close to its delivery limit of {}", *limit);
    return topology::Difference{.impact = topology::Impact::loss,
                                .object = m_facts.object(),
                                .key = k_key,
                                .text = "reading counts as a failed delivery, and " + reason,
                                .remedy = "Raise delivery-limit, or move the messages to a queue without one.",
                                .vhost = m_facts.vhost};
}

std::optional<topology::Difference> Browsing::cost() const
{
    if (m_facts.ready == 0 || !counts_returns() || limit()) {
        return std::nullopt;
    }
    auto const& behavior = m_facts.behavior;
    return topology::Difference{
        .object = m_facts.object(),
        .key = k_key,
        .text = behavior ? fmt::format("reading counts as a failed delivery of each message that stays, and the queue "
                                       "{} a message after {} of them",
                                       behavior->dead_letter_exchange ? "dead-letters" : "drops",
                                       behavior->delivery_limit.value())
                         : "reading may count as a failed delivery, and its delivery limit is not known",
        .vhost = m_facts.vhost};
}

std::optional<topology::Difference> Browsing::delay() const
{
    constexpr auto k_harmless = std::chrono::seconds(10);
    if (m_facts.ready == 0 || m_facts.return_delay == base::milliseconds(0)) {
        return std::nullopt;
    }
    bool const is_long = m_facts.return_delay > k_harmless;
    return topology::Difference{
        .impact = is_long ? topology::Impact::change : topology::Impact::note,
        .object = m_facts.object(),
        .key = k_delay_key,
        .text =
            fmt::format("each message that is read and stays gets a retry delay: no consumer receives it for up to {}",
                        base::format_duration(m_facts.return_delay)),
        .remedy = is_long ? "Set delayed-retry-type to failed or disabled by policy while you read the queue." : "",
        .vhost = m_facts.vhost};
}

std::optional<std::int64_t> Browsing::dropped_at() const
{
    if (!counts_returns()) {
        return std::nullopt;
    }
    return m_facts.behavior ? m_facts.behavior->delivery_limit
                            : topology::Policies(m_facts.version, m_facts.vhost, {})
                                  .behavior(topology::Queue{.name = m_facts.queue.name, .type = "quorum"})
                                  .delivery_limit;
}

std::optional<std::int64_t> Browsing::at_risk_from() const
{
    if (m_facts.queue.type == "classic" || m_facts.is_stream()) {
        return std::nullopt;
    }
    return m_facts.behavior ? m_facts.behavior->delivery_limit : 0;
}

std::optional<std::int64_t> Browsing::worn_at() const
{
    auto const limit = dropped_at();
    return limit ? std::optional(*limit - k_spared_returns) : std::nullopt;
}

bool Browsing::record(std::int64_t most_returns) const
{
    if (!counts_returns() || most_returns < (m_facts.behavior ? worn_at() : 1)) {
        clear_mark();
        return false;
    }
    try {
        base::write_file(m_mark, fmt::format("{}\n{}\n", m_facts.queue.name, most_returns));
    } catch (base::Error const&) { // the caller warns all the same
    }
    return true;
}

void Browsing::clear_mark() const
{
    std::error_code ignored;
    std::filesystem::remove(m_mark, ignored);
}

std::filesystem::path mark_path(config::Settings const& settings, std::string const& queue)
{
    auto const place = base::digest(queue, base::digest(settings.vhost, base::digest(config::cluster_label(settings))));
    return base::state_home() / "near-delivery-limit" / fmt::format("{:016x}", place);
}

void clear_mark_after_removal(session::Session& session, topology::Counter& counter, std::string const& queue,
                              bool purged)
{
    auto const mark = mark_path(session.settings(), queue);
    std::error_code ignored;
    if (purged && std::filesystem::exists(mark, ignored)) {
        auto const count =
            counter.count(session.settings().vhost, queue, {.wait = topology::CountOptions::Wait::for_exact});
        if (!count.total.exact || count.unacknowledged != 0U) {
            return;
        }
    }
    std::filesystem::remove(mark, ignored);
}

} // namespace rmqha::transfer
