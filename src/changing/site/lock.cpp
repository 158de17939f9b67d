#include "site/lock.hpp"

#include "site/fence.hpp"
#include "site/pair.hpp"
#include "site/readings.hpp"

namespace rmqha::site {
namespace {

constexpr std::uint16_t k_resource_locked = 405;
constexpr auto k_lock_timeout = std::chrono::seconds(20);

/// With Khepri, an exclusive queue stays until its node is back.
std::string usable_name(Site& site, std::string const& vhost, std::string name)
{
    while (is_on_stopped_node(site, vhost, name)) {
        name += "+";
    }
    return name;
}

} // namespace

std::unique_ptr<Lock> Lock::try_acquire(Site& site, std::string const& vhost, std::string const& name)
{
    auto const deadline = site.session().clock.now() + k_lock_timeout;
    auto channel = site.connector(vhost).connect(deadline).channel;
    try {
        channel->declare_queue({.name = usable_name(site, vhost, name), .durable = false, .exclusive = true}, deadline);
    } catch (amqp::Failure const& failure) {
        if (failure.reply_code() != k_resource_locked) {
            throw;
        }
        channel->close(deadline);
        return nullptr;
    }
    return std::make_unique<Lock>(std::move(channel));
}

Lock::Lock(std::unique_ptr<amqp::Channel> channel) : m_channel(std::move(channel)), m_thread([this] { keep_alive(); })
{
}

Lock::~Lock()
{
    m_release.request();
    m_thread.join();
    m_channel->close(std::chrono::steady_clock::now() + std::chrono::seconds(1));
}

void Lock::keep_alive()
{
    m_channel->heed(m_release);
    try {
        while (!m_release.requested()) {
            m_channel->pump({.deadline = base::k_never});
        }
    } catch (...) { // released, or the connection is lost
        m_held = false;
    }
}

std::vector<std::unique_ptr<Lock>> lock_changes(Pair& pair, std::vector<Site*> const& sites)
{
    constexpr int k_attempts = 6; // the broker takes a moment to free the lock of a process that was killed
    std::vector<std::unique_ptr<Lock>> locks;
    for (auto* const site : sites) {
        auto const vhosts =
            pair.is_member(*site) ? accessible_vhosts(*site, pair.record().vhosts) : std::set<std::string>{};
        if (vhosts.empty()) {
            continue;
        }
        auto lock = Lock::try_acquire(*site, *vhosts.begin(), k_change_lock);
        for (int attempt = 1; !lock && attempt < k_attempts; ++attempt) {
            pause(pair.session(), std::chrono::milliseconds(500));
            lock = Lock::try_acquire(*site, *vhosts.begin(), k_change_lock);
        }
        auto const stored = read_record(*site);
        if (!lock || !stored || is_newer(stored->record, pair.record())) {
            throw base::Error(base::ExitCode::unavailable,
                              site->title() + ": another rmqha site command is changing it",
                              "Try again when that has ended. `rmqha client list` shows where it runs.");
        }
        locks.push_back(std::move(lock));
    }
    return locks;
}

} // namespace rmqha::site
