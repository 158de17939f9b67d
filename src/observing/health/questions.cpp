#include "health/questions.hpp"

namespace rmqha::health {

std::uint64_t Questions::perform(http::Transport& transport, base::TimePoint deadline, base::Stop const& stop)
{
    std::uint64_t received = 0;
    auto results = transport.perform(m_requests, deadline, stop);
    ask_with_login(results, transport, deadline, stop);
    for (std::size_t i = 0; i < results.size(); ++i) {
        auto const result = std::move(results[i]); // its body, which may be long, is gone before the next is read
        auto const* const response = std::get_if<http::Response>(&result);
        received += response != nullptr ? response->body.size() : 0;
        m_takers[i](result);
    }
    return received;
}

/// Metrics may be behind a login (prometheus.authentication.enabled). They get one only when they ask for it, and never
/// in clear where TLS is on.
void Questions::ask_with_login(std::vector<http::Result>& results, http::Transport& transport, base::TimePoint deadline,
                               base::Stop const& stop) const
{
    std::vector<std::size_t> places;
    std::vector<http::Request> again;
    for (std::size_t i = 0; i < results.size(); ++i) {
        auto const* const response = std::get_if<http::Response>(&results[i]);
        auto const& request = m_requests[i];
        bool const in_clear = m_access.tls.enabled && !request.url.starts_with("https:");
        if (response != nullptr && response->status == 401 && request.credentials.user.empty() && !in_clear) {
            places.push_back(i);
            again.push_back(request);
            again.back().credentials = m_access.credentials;
        }
    }
    if (again.empty() || m_access.credentials.user.empty()) {
        return;
    }
    auto answered = transport.perform(again, deadline, stop);
    for (std::size_t i = 0; i < places.size(); ++i) {
        results[places[i]] = std::move(answered[i]);
    }
}

} // namespace rmqha::health
