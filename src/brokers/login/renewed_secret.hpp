#pragma once

#include "base/secret_source.hpp"
#include "base/stop.hpp"
#include "login/token.hpp"

#include <functional>
#include <mutex>
#include <thread>

namespace rmqha::login {

/// A secret that is fetched again after a refusal. A token is also fetched before it expires, by a thread of its own,
/// so that no message waits for that.
class RenewedSecret final : public base::SecretSource {
public:
    struct Origin {
        std::string name; ///< "token file /run/token"
        bool is_token = false;
        /// Throws Error and Interrupted. Null: it can be read only once, like standard input.
        std::function<Secret(base::TimePoint deadline, base::Stop const& stop)> fetch{};
        /// A refusal does not make it fetch again sooner than this.
        base::Duration least_interval{};
        /// Gets each new reason why a fetch failed, on any thread.
        std::function<void(std::string const&)> warn{};
    };

    RenewedSecret(Secret first, Origin origin);
    ~RenewedSecret() override;

    std::string current() const override;
    bool replace(std::string const& secret, base::Stop const& stop) override;
    std::string why_refused(std::string const& secret) const override;

private:
    Secret latest() const;
    void fetch(base::Stop const& stop);
    void keep_renewing();

    Origin const m_origin;
    std::mutex m_fetching; ///< taken before m_mutex
    base::TimePoint m_fetched = std::chrono::steady_clock::now();
    mutable std::mutex m_mutex;
    Secret m_secret;
    std::string m_problem; ///< of the last fetch
    base::Stop m_stop;
    std::thread m_thread;
};

} // namespace rmqha::login
