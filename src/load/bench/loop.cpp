#include "bench/loop.hpp"

#include <poll.h>
#include <sys/epoll.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

namespace rmqha::bench {

using namespace std::chrono_literals;

struct Loop::Line {
    std::size_t number = 0;
    Client* client = nullptr;
    std::unique_ptr<amqp::Channel> channel; ///< open when there is one
    config::Node node;
    bool encrypted = false;
    bool was_open = false;
    bool ready = false;                   ///< in m_ready
    std::uint32_t events = 0;             ///< what epoll waits for
    base::TimePoint wake = base::k_never; ///< the earliest in m_wakes
};

namespace {

constexpr std::uint64_t k_diallers = UINT64_MAX; ///< epoll's word for them; lines go by their number
constexpr std::uint64_t k_stop = UINT64_MAX - 1;
constexpr auto k_slice = 100us; ///< what is due within it is done together: a schedule is kept to that

void watch(int poll, int operation, int fd, std::uint32_t events, std::uint64_t word)
{
    epoll_event event{.events = events, .data = {.u64 = word}};
    if (::epoll_ctl(poll, operation, fd, &event) != 0) {
        throw std::system_error(errno, std::generic_category(), "epoll_ctl");
    }
}

} // namespace

Loop::Loop(std::vector<Client*> const& clients, int diallers, World world)
    : m_world(std::move(world)), m_poll(::epoll_create1(EPOLL_CLOEXEC)), m_since(m_world.clock.now())
{
    if (!m_poll) {
        throw std::system_error(errno, std::generic_category(), "epoll_create1");
    }
    for (auto* const client : clients) {
        m_lines.push_back(std::make_unique<Line>(Line{.number = m_lines.size(), .client = client}));
    }
    m_diallers = std::make_unique<client::Diallers>(
        [this](base::Stop& stop) {
            return [this, &stop](std::size_t number, std::string& /*why*/) {
                auto const& line = *m_lines[number];
                return m_world.dialling.connect(*line.client, line.was_open, stop);
            };
        },
        diallers);
    watch(m_poll.get(), EPOLL_CTL_ADD, m_diallers->fd(), EPOLLIN, k_diallers);
    watch(m_poll.get(), EPOLL_CTL_ADD, m_world.stop.fd(), EPOLLIN, k_stop);
    for (auto const& line : m_lines) {
        dial(*line);
    }
}

Loop::~Loop() = default;

void Loop::dial(Line const& line)
{
    if (m_diallers) {
        m_diallers->wish(line.number);
    }
}

std::size_t Loop::withdraw()
{
    std::size_t withdrawn = 0;
    for (auto const number : m_diallers->withdraw()) {
        if (m_lines[number]->was_open) {
            dial(*m_lines[number]);
        } else {
            ++withdrawn;
        }
    }
    return withdrawn;
}

void Loop::turn(base::TimePoint until)
{
    wait(m_ready.empty() ? until : base::TimePoint::min());
    wake_due(m_since);
    m_serving.swap(m_ready);
    for (auto* const line : m_serving) {
        line->ready = false;
        if (line->channel) {
            serve(*line);
        }
    }
    m_serving.clear();
}

/// poll(2) knows milliseconds only, and a schedule wants better.
void Loop::wait(base::TimePoint until)
{
    auto const before = m_world.clock.now();
    m_busy += before - m_since;
    if (!m_wakes.empty()) {
        until = std::min(until, std::max(m_wakes.top().at, m_since + k_slice));
    }
    if (until > before) {
        auto const left = std::min<base::Duration>(until - before, 1s);
        auto const seconds = std::chrono::floor<std::chrono::seconds>(left);
        timespec const timeout{.tv_sec = seconds.count(), .tv_nsec = (left - seconds).count()};
        pollfd waiting{.fd = m_poll.get(), .events = POLLIN, .revents = 0};
        ::ppoll(&waiting, 1, &timeout, nullptr);
        m_since = m_world.clock.now();
    } else {
        m_since = before;
    }
    std::array<epoll_event, 256> events;
    auto const count = ::epoll_wait(m_poll.get(), events.data(), events.size(), 0);
    for (int i = 0; i < count; ++i) {
        auto const word = events[static_cast<std::size_t>(i)].data.u64;
        if (word == k_diallers) {
            take_dialled();
        } else if (word == k_stop) {
            m_world.stop.throw_if_requested();
        } else {
            make_ready(*m_lines[word]);
        }
    }
}

void Loop::make_ready(Line& line)
{
    if (!std::exchange(line.ready, true)) {
        m_ready.push_back(&line);
    }
}

void Loop::rouse()
{
    for (auto const& line : m_lines) {
        if (line->channel) {
            make_ready(*line);
        }
    }
}

void Loop::wake_due(base::TimePoint now)
{
    while (!m_wakes.empty() && m_wakes.top().at <= now) {
        auto& line = *m_lines[m_wakes.top().line];
        if (line.wake == m_wakes.top().at) { // else an earlier one has replaced it
            line.wake = base::k_never;
            make_ready(line);
        }
        m_wakes.pop();
    }
}

void Loop::take_dialled()
{
    for (auto& dialled : m_diallers->take()) {
        if (dialled.bug) {
            std::rethrow_exception(dialled.bug);
        }
        auto& line = *m_lines[dialled.number];
        if (dialled.error) {
            line.client->unreachable(*dialled.error);
            continue;
        }
        line.channel = std::move(dialled.attempt->channel);
        line.node = dialled.attempt->node;
        line.encrypted = !dialled.attempt->server->encryption.empty();
        line.was_open = true;
        line.channel->heed(m_world.stop);
        line.client->begin();
        line.events = EPOLLIN;
        watch(m_poll.get(), EPOLL_CTL_ADD, line.channel->readiness().fd, line.events, line.number);
        ++m_open;
        m_world.changed({.client = line.number, .node = line.node, .loss = {}});
        make_ready(line);
    }
}

void Loop::serve(Line& line)
{
    try {
        bool const given = line.channel->pump({.deadline = base::TimePoint::min()});
        if (auto const reason = line.client->useless(); !reason.empty()) {
            drop(line, std::string(reason));
            dial(line);
            return;
        }
        if (given && line.encrypted) { // decrypted bytes may wait where epoll does not see them
            make_ready(line);
        }
        arrange(line);
    } catch (amqp::Failure const& failure) {
        drop(line, failure.what());
        if (failure.retry() != amqp::Retry::never) {
            dial(line);
            return;
        }
        line.client->unreachable(
            {failure.code(), fmt::format("{}: {}", config::label(line.node), failure.what()), failure.hint()});
    }
}

/// Sees to it that the line is served again as soon as there is something to do.
void Loop::arrange(Line& line)
{
    auto const wanted = line.channel->readiness();
    auto const events = EPOLLIN | ((wanted.events & POLLOUT) != 0 ? std::uint32_t{EPOLLOUT} : 0U);
    if (events != line.events) {
        line.events = events;
        watch(m_poll.get(), EPOLL_CTL_MOD, wanted.fd, events, line.number);
    }
    auto due = wanted.until;
    if ((events & EPOLLOUT) == 0) {
        auto const next = line.client->due();
        if (next <= m_since) {
            make_ready(line);
        }
        due = std::min(due, next);
    }
    if (!line.ready && due < line.wake) {
        line.wake = due;
        m_wakes.push({.at = due, .line = line.number});
    }
}

void Loop::drop(Line& line, std::string const& reason)
{
    line.client->lost();
    line.channel.reset(); // closes the descriptor, which epoll then forgets
    line.wake = base::k_never;
    --m_open;
    ++m_losses;
    m_world.changed({.client = line.number, .node = line.node, .loss = reason});
}

std::size_t Loop::unsent() const noexcept
{
    return static_cast<std::size_t>(
        std::ranges::count_if(m_lines, [](auto const& line) { return line->channel && line->channel->unsent() > 0; }));
}

void Loop::close() noexcept
{
    try {
        rouse(); // for the last acknowledgements
        turn(base::TimePoint::min());
    } catch (...) { // it is over anyway
    }
    m_diallers.reset(); // calls them off: nobody waits for a node that is silent
    constexpr auto k_patience = 200ms;
    auto const end = m_world.clock.now() + 3s;
    for (auto const& line : m_lines) {
        if (line->channel) {
            line->channel->close(std::min(end, m_world.clock.now() + k_patience));
            line->channel.reset();
        }
    }
}

} // namespace rmqha::bench
