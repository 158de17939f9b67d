#include "logs/connection_names.hpp"

namespace rmqha::logs {
namespace {

/// "10.0.0.5:4711" of "connection <0.1.0> (10.0.0.5:4711 -> 10.0.0.1:5672)", with or without the parentheses.
std::string_view client_endpoint(std::string_view head)
{
    auto const arrow = head.find(" -> ");
    if (arrow == std::string_view::npos) {
        return {};
    }
    head = head.substr(0, arrow);
    return head.substr(head.find_last_of(" (") + 1);
}

} // namespace

void ConnectionNames::update(std::string_view head)
{
    constexpr std::size_t k_most_names = 20'000;
    constexpr std::size_t k_longest_name = 80;
    constexpr std::string_view k_named = " has a client-provided name: ";
    if (head.starts_with("connection ")) {
        if (auto const at = head.find(k_named); at != std::string_view::npos && m_names.size() < k_most_names) {
            m_names.insert_or_assign(std::string(client_endpoint(head)),
                                     head.substr(at + k_named.size(), k_longest_name));
        }
    } else if (!m_names.empty() && head.starts_with("closing AMQP connection ")) {
        if (auto const known = m_names.find(client_endpoint(head)); known != m_names.end()) {
            m_names.erase(known);
        }
    }
}

std::string ConnectionNames::find(std::string_view head) const
{
    auto const known = m_names.find(client_endpoint(head));
    return known != m_names.end() ? known->second : "";
}

} // namespace rmqha::logs
