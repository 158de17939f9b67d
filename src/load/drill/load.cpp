#include "drill/load.hpp"

#include "drill/numbered.hpp"

#include "base/error.hpp"
#include "messaging/consumer.hpp"
#include "messaging/sink.hpp"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <numeric>
#include <set>
#include <thread>

namespace rmqha::drill {

using namespace std::chrono_literals;

namespace {

constexpr std::size_t k_most_samples = 100'000;

} // namespace

class Load::Publishing {
public:
    Publishing(std::size_t index, Connect const& connect, LoadOptions const& options, base::Stop& stop)
        : m_connector(connect(index, stop, [this](auto const& event) { note(event); })),
          m_publisher(m_connector, options.publish, observer(), stop),
          m_source({index, options.queue, options.body_size, options.persistent}, m_enough),
          m_thread([this] { run(); })
    {
    }
    Publishing(Publishing const&) = delete;
    Publishing& operator=(Publishing const&) = delete;
    ~Publishing() { finish(); }

    std::uint64_t done() const { return m_done; }
    bool blocked() const { return m_blocked; }
    bool ended() const { return m_ended; }
    void enough() { m_enough = true; }
    void finish()
    {
        m_enough = true;
        if (m_thread.joinable()) {
            m_thread.join();
        }
    }

    // After finish().
    Trace const& trace() const { return m_trace; }
    Claim claim() const { return {m_publisher.ledger().read, m_failed}; }

private:
    messaging::PublishObserver observer()
    {
        return {
            .progress = [this](messaging::Ledger const& ledger, std::size_t,
                               std::string const&) { sample(ledger.confirmed + ledger.unconfirmed); },
            .failed = [this](messaging::Message const& message, messaging::Fate,
                             std::string const&) { m_failed.insert(mark_in(message.body).value_or(Mark{}).number); },
            .note = {},
            .silence =
                [this](auto began, auto ended) {
                    m_trace.silences.push_back({began, ended});
                },
            .blocked = [this](bool is_blocked) { m_blocked = is_blocked; }};
    }

    void sample(std::uint64_t done)
    {
        m_done = done;
        if (m_trace.samples.size() < k_most_samples) {
            m_trace.samples.push_back({std::chrono::steady_clock::now(), done});
        }
    }

    void note(client::ConnectionEvent const& event)
    {
        using Kind = client::ConnectionEvent::Kind;
        if (event.kind == Kind::connected && m_trace.home.empty()) {
            m_trace.home = event.node;
        }
        if (event.kind == Kind::connected || event.kind == Kind::lost) {
            m_blocked = false;
            m_trace.changes.push_back(
                {std::chrono::steady_clock::now(), event.kind == Kind::lost, event.node, event.text});
        }
    }

    void run()
    {
        try {
            m_publisher.run(m_source);
        } catch (base::Interrupted const&) {
            m_trace.error = "some of its messages were not confirmed in time";
        } catch (std::exception const& error) {
            m_trace.error = error.what();
        }
        m_trace.ledger = m_publisher.ledger();
        sample(m_trace.ledger.confirmed + m_trace.ledger.unconfirmed);
        m_ended = true;
    }

    std::atomic<bool> m_enough{false};
    std::atomic<bool> m_blocked{false};
    std::atomic<bool> m_ended{false};
    std::atomic<std::uint64_t> m_done{0};
    Trace m_trace; ///< the thread's, until finish()
    std::set<std::uint64_t> m_failed;
    client::Connector m_connector;
    messaging::Publisher m_publisher;
    Numbered m_source;
    std::thread m_thread;
};

class Load::Consuming {
public:
    Consuming(std::size_t index, Connect const& connect, LoadOptions const& options, Arrivals& arrivals,
              base::Stop& stop, Consumed before)
        : m_index(index),
          m_options(options),
          m_arrivals(arrivals),
          m_stop(stop),
          m_consumed(std::move(before)),
          m_connector(connect(index, stop, {})),
          m_thread([this] { run(); })
    {
    }
    Consuming(Consuming const&) = delete;
    Consuming& operator=(Consuming const&) = delete;
    ~Consuming() { finish(); }

    void finish()
    {
        if (m_thread.joinable()) {
            m_thread.join();
        }
    }
    Consumed const& consumed() const { return m_consumed; }

private:
    void take(amqp::Delivery const& delivery)
    {
        if (auto const mark = mark_in(delivery.body)) {
            m_arrivals.take(m_index, mark->publisher, mark->number, delivery.redelivered);
        } else {
            m_arrivals.take_stranger();
        }
    }

    /// Until it is stopped: a queue that is gone, or not there yet, may come again.
    void run()
    {
        while (!m_stop.requested()) {
            messaging::Consumer consumer(
                m_connector, {.queue = m_options.queue, .connection_attempts = 0, .retry_delay = m_options.retry_delay},
                [](auto const&) {}, m_stop);
            try {
                consumer.run({.take = [this](auto const& delivery) { take(delivery); }, .flush = [] { return true; }});
            } catch (base::Interrupted const&) { // enough
            } catch (std::exception const& error) {
                if (std::ranges::find(m_consumed.errors, error.what()) == m_consumed.errors.end()) {
                    m_consumed.errors.emplace_back(error.what());
                }
                pause();
            }
            m_consumed.received += consumer.summary().received;
            m_consumed.reconnects += consumer.summary().reconnects;
        }
    }

    void pause()
    {
        try {
            base::SystemClock clock;
            clock.sleep_until(clock.now() + m_options.retry_delay, m_stop);
        } catch (base::Interrupted const&) { // enough
        }
    }

    std::size_t const m_index;
    LoadOptions const& m_options;
    Arrivals& m_arrivals;
    base::Stop& m_stop;
    Consumed m_consumed; ///< the thread's, until finish()
    client::Connector m_connector;
    std::thread m_thread;
};

Load::Load(Connect connect, LoadOptions const& options)
    : m_connect(std::move(connect)),
      m_options(options),
      m_consumed(options.nodes),
      m_arrivals(std::make_unique<Arrivals>(options.nodes, options.nodes, k_most_numbers))
{
    for (std::size_t i = 0; i < options.nodes; ++i) {
        m_publishers.push_back(std::make_unique<Publishing>(i, m_connect, m_options, m_publish));
    }
}

void Load::begin_consuming()
{
    m_consume = std::make_unique<base::Stop>();
    for (std::size_t i = 0; i < m_options.nodes; ++i) {
        m_consumers.push_back(std::make_unique<Consuming>(i, m_connect, m_options, *m_arrivals, *m_consume,
                                                          m_consumed[i]));
    }
}

Load::~Load()
{
    m_publish.request();
    if (m_consume) {
        m_consume->request();
    }
}

std::size_t Load::publishers() const noexcept
{
    return m_publishers.size();
}

std::uint64_t Load::done(std::size_t publisher) const
{
    return m_publishers.at(publisher)->done();
}

bool Load::blocked(std::size_t publisher) const
{
    return m_publishers.at(publisher)->blocked();
}

bool Load::ended(std::size_t publisher) const
{
    return m_publishers.at(publisher)->ended();
}

std::uint64_t Load::received() const
{
    return m_arrivals->distinct();
}

void Load::finish_publishing(base::TimePoint deadline)
{
    for (auto const& one : m_publishers) {
        one->enough();
    }
    auto const all_ended = [&] {
        return std::ranges::all_of(m_publishers, [](auto const& one) { return one->ended(); });
    };
    while (!all_ended() && std::chrono::steady_clock::now() < deadline) {
        std::this_thread::sleep_for(10ms);
    }
    m_publish.request();
    for (auto const& one : m_publishers) {
        one->finish();
    }
}

void Load::await_arrivals(base::milliseconds idle, base::Clock& clock, base::Stop const& stop) const
{
    auto const wanted =
        std::accumulate(m_publishers.begin(), m_publishers.end(), std::uint64_t{0},
                        [](auto sum, auto const& one) { return sum + one->claim().read - one->claim().failed.size(); });
    auto seen = m_arrivals->distinct();
    auto since = clock.now();
    // Messages that failed may have come all the same, and must not stand in for others.
    while ((seen < wanted || account().lost > 0) && clock.now() - since < idle) {
        clock.sleep_until(clock.now() + 20ms, stop);
        auto const now = m_arrivals->distinct();
        since = now > seen ? clock.now() : since;
        seen = now;
    }
}

void Load::finish_consuming()
{
    m_consume->request();
    for (std::size_t i = 0; i < m_consumers.size(); ++i) {
        m_consumers[i]->finish();
        m_consumed[i] = m_consumers[i]->consumed();
    }
    m_consumers.clear();
}

std::vector<Trace> Load::traces() const
{
    std::vector<Trace> traces;
    for (auto const& one : m_publishers) {
        traces.push_back(one->trace());
    }
    return traces;
}

std::vector<Consumed> Load::consumed() const
{
    return m_consumed;
}

Account Load::account() const
{
    std::vector<Claim> claims;
    for (auto const& one : m_publishers) {
        claims.push_back(one->claim());
    }
    return m_arrivals->account(claims);
}

} // namespace rmqha::drill
