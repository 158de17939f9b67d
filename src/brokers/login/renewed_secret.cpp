#include "login/renewed_secret.hpp"

#include "base/error.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <utility>

namespace rmqha::login {

RenewedSecret::RenewedSecret(Secret first, Origin origin) : m_origin(std::move(origin)), m_secret(std::move(first))
{
    if (m_origin.is_token && m_origin.fetch) {
        m_thread = std::thread([this] { keep_renewing(); });
    }
}

RenewedSecret::~RenewedSecret()
{
    m_stop.request();
    if (m_thread.joinable()) {
        m_thread.join();
    }
}

Secret RenewedSecret::latest() const
{
    std::lock_guard const lock(m_mutex);
    return m_secret;
}

std::string RenewedSecret::current() const
{
    return latest().text;
}

/// After a failure the old secret stays in use.
void RenewedSecret::fetch(base::Stop const& stop)
{
    constexpr std::chrono::seconds k_fetch_time{20};
    try {
        auto fresh = m_origin.fetch(std::chrono::steady_clock::now() + k_fetch_time, stop);
        std::lock_guard const lock(m_mutex);
        m_secret = std::move(fresh);
        m_problem.clear();
    } catch (base::Error const& error) {
        std::unique_lock lock(m_mutex);
        bool const is_new = std::exchange(m_problem, error.what()) != error.what();
        lock.unlock();
        if (is_new && m_origin.warn) {
            m_origin.warn(fmt::format("cannot renew the login: {}", error.what()));
        }
    }
    m_fetched = std::chrono::steady_clock::now();
}

bool RenewedSecret::replace(std::string const& secret, base::Stop const& stop)
{
    std::lock_guard const lock(m_fetching);
    if (m_origin.fetch && current() == secret &&
        std::chrono::steady_clock::now() >= m_fetched + m_origin.least_interval) {
        fetch(stop);
    }
    return current() != secret;
}

void RenewedSecret::keep_renewing()
{
    auto& clock = base::system_clock();
    try {
        while (true) {
            clock.sleep_until(clock.now() + time_to_renewal(latest(), clock.wall()), m_stop);
            std::lock_guard const lock(m_fetching);
            fetch(m_stop);
        }
    } catch (base::Interrupted const&) { // by the destructor
    }
}

std::string RenewedSecret::why_refused(std::string const& secret) const
{
    auto const claims = claims_of(secret);
    if (!m_origin.is_token && !claims) {
        return {};
    }
    std::lock_guard const lock(m_mutex);
    auto const expires = claims ? claims->expires : m_secret.expires;
    if (!expires || *expires > std::chrono::system_clock::now()) {
        return fmt::format("the token was refused ({}): check its audience, scopes and signing key", m_origin.name);
    }
    return fmt::format("the token expired at {} ({})", base::format_time(*expires),
                       m_problem.empty() ? m_origin.name : m_problem);
}

} // namespace rmqha::login
