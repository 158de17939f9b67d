#include "transfer/pump.hpp"

#include "base/stop.hpp"

#include <algorithm>
#include <exception>
#include <future>
#include <utility>

namespace rmqha::transfer {

Pump::Pump(Side source, Side target, PumpOptions options, PumpObserver observer)
    : m_source(source),
      m_target(target),
      m_options(std::move(options)),
      m_observer(std::move(observer)),
      m_passage(m_options.passage, source.clock)
{
    m_options.target.identify = false; // messages stay as they are
    m_options.source.encoded_properties = true;
    // Most of the CPU time goes into waking up. A pause that is short beside the time of a window costs no speed.
    constexpr auto k_linger_per_message = std::chrono::microseconds(5);
    constexpr std::size_t k_largest_window = 1000;
    m_options.source.linger = m_options.target.linger =
        k_linger_per_message * static_cast<int>(std::min(m_options.passage.window, k_largest_window));
}

void Pump::run()
{
    auto const started = m_source.clock.now();
    messaging::Publisher publisher(
        m_target.connector, m_options.target,
        {.progress = m_observer.progress,
         .failed = {},
         .note = m_observer.note,
         .settled = [this](std::uint64_t sequence, messaging::Fate fate,
                           std::string const& reason) { m_passage.settle(sequence, fate, reason); }},
        m_target.stop, m_target.clock);
    messaging::Consumer consumer(
        m_source.connector, m_options.source,
        [this](std::string const& text) {
            if (m_observer.note) {
                m_observer.note(text);
            }
        },
        m_source.stop, m_source.clock);
    auto publishing = std::async(std::launch::async, [&] {
        try {
            publisher.run(m_passage.source());
        } catch (...) {
            m_passage.end_publishing();
            throw;
        }
        m_passage.end_publishing();
    });
    std::exception_ptr failure;
    try {
        consumer.run(m_passage);
    } catch (...) {
        failure = std::current_exception();
    }
    m_target.stop.request(); // what has no confirm by now cannot be acknowledged any more
    try {
        publishing.get();
    } catch (base::Interrupted const&) { // by the line above
    } catch (...) {
        failure = failure ? failure : std::current_exception();
    }
    m_sent_again = publisher.ledger().maybe_duplicate + consumer.summary().unsettled;
    m_reconnects = publisher.ledger().reconnects + consumer.summary().reconnects;
    m_cancelled = consumer.summary().cancelled > 0;
    m_missing = consumer.summary().missing;
    m_elapsed = m_source.clock.now() - started;
    if (failure) {
        std::rethrow_exception(failure);
    }
}

Tally Pump::tally() const
{
    auto tally = m_passage.tally();
    tally.repeated += m_sent_again;
    return tally;
}

} // namespace rmqha::transfer
