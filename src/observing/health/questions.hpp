#pragma once

#include "http/transport.hpp"
#include "management/answer.hpp"
#include "management/request.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::base {
class Stop;
}

namespace rmqha::health {

/// Questions that go out at once, each with what takes its answer.
class Questions {
public:
    explicit Questions(management::Access const& access) : m_access(access) {}

    /// `take` gets the http::Result; what it writes to must stay where it is until perform().
    template <typename Take>
    void ask(config::Node const& node, std::string const& path, Take take)
    {
        bool const metrics = path.starts_with(management::path::k_metrics);
        m_requests.push_back(metrics ? get_metrics(node, m_access, path) : get(node, m_access, path));
        m_takers.emplace_back(std::move(take));
    }
    template <typename Value>
    void ask(config::Node const& node, std::string const& path, management::Answer<Value>& answer,
             management::Answer<Value> (*read)(http::Result const&))
    {
        ask(node, path, [&answer, read](http::Result const& result) { answer = read(result); });
    }

    bool empty() const { return m_requests.empty(); }

    /// Returns the bytes of all answers together.
    std::uint64_t perform(http::Transport& transport, base::TimePoint deadline, base::Stop const& stop);

private:
    void ask_with_login(std::vector<http::Result>& results, http::Transport& transport, base::TimePoint deadline,
                        base::Stop const& stop) const;

    management::Access const& m_access;
    std::vector<http::Request> m_requests;
    std::vector<std::function<void(http::Result const&)>> m_takers;
};

} // namespace rmqha::health
