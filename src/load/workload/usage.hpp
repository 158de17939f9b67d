#pragma once

#include "base/clock.hpp"
#include "base/connection_options.hpp"
#include "bench/growth.hpp"
#include "config/settings.hpp"

#include <memory>
#include <string>
#include <vector>

namespace rmqha::base {
class Stop;
}
namespace rmqha::http {
class Transport;
}
namespace rmqha::management {
class Client;
}

namespace rmqha::workload {

/// What this process and the cluster's nodes use while a load runs. Not thread-safe.
class UsageSampler {
public:
    /// All of these must outlive it.
    struct World {
        config::Settings const& settings;
        base::Credentials const& credentials;
        base::Clock const& clock;
        base::Stop const& stop;
    };
    static constexpr auto* k_client = "client"; ///< Usage::who of this process
    explicit UsageSampler(World world);
    UsageSampler(UsageSampler const&) = delete;
    UsageSampler& operator=(UsageSampler const&) = delete;
    ~UsageSampler();

    /// Takes a sample of everything. Nodes that nobody tells of have none. Throws Interrupted.
    void look();
    std::vector<bench::Usage> const& usages() const noexcept { return m_usages; }
    /// Why the last look saw no node; empty when it did, or there was none.
    std::string const& problem() const noexcept { return m_problem; }

private:
    void add(std::string const& who, char const* what, std::uint64_t amount);

    World m_world;
    std::unique_ptr<http::Transport> m_transport;
    std::unique_ptr<management::Client> m_client;
    std::vector<bench::Usage> m_usages;
    std::string m_problem;
};

} // namespace rmqha::workload
