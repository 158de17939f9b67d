#include "logs/repeats.hpp"

#include <algorithm>

namespace rmqha::logs {
namespace {

constexpr std::size_t k_most_groups = 200; // of each kind and degree of detail
constexpr std::size_t k_most_clients = 20;

enum class Names { kept, dropped };

/// "unknown delivery tag #" for any tag, and "<#>" for any process.
std::string shape_of(std::string_view text, Names names)
{
    std::string shape;
    bool is_quoted = false;
    for (char const letter : text) {
        if (letter == '\'') {
            is_quoted = !is_quoted;
            shape += is_quoted && names == Names::dropped ? "'…" : "'";
        } else if (is_quoted) {
            shape.append(names == Names::kept ? 1 : 0, letter);
        } else if ((letter >= '0' && letter <= '9') || (letter == '.' && shape.ends_with('#'))) {
            shape.append(shape.ends_with('#') ? 0 : 1, '#');
        } else {
            shape += letter;
        }
    }
    return shape;
}

} // namespace

std::string without_names(std::string_view text)
{
    return shape_of(text, Names::dropped);
}

Repeat& Repeats::group_of(Event const& event)
{
    auto& groups = m_groups[event.kind];
    auto const place = [&](std::string const& key, std::string const& text, std::size_t most) -> Repeat* {
        if (auto const known = groups.find(key); known != groups.end()) {
            return &known->second;
        }
        return groups.size() >= most
                   ? nullptr
                   : &groups.emplace(key, Repeat{event.kind, text, 0, event.time, event.time}).first->second;
    };
    if (auto* const exact = place(shape_of(event.detail, Names::kept), event.detail, k_most_groups)) {
        return *exact;
    }
    auto const rough = without_names(event.detail);
    auto* const alike = place(rough, rough, 2 * k_most_groups);
    return alike != nullptr ? *alike : *place("", "(various others)", SIZE_MAX);
}

void Repeats::add(Event const& event)
{
    if (event.kind != Kind::client_refused && event.kind != Kind::login_refused && event.kind != Kind::other_error) {
        return;
    }
    auto& group = group_of(event);
    ++group.times;
    group.first = std::min(group.first, event.time);
    group.last = std::max(group.last, event.time);
    group.nodes.insert(event.node);
    if (Repeat::Client const client{event.user, event.host};
        client != Repeat::Client{} && (group.clients.size() < k_most_clients || group.clients.contains(client))) {
        ++group.clients[client];
        if (!event.connection.empty()) {
            group.connections[client] = event.connection;
        }
    }
}

std::vector<Repeat> Repeats::all() const
{
    std::vector<Repeat> all;
    for (auto const& kind : m_groups) {
        for (auto const& entry : kind.second) {
            all.push_back(entry.second);
        }
    }
    std::ranges::stable_sort(all, std::greater(), &Repeat::times);
    return all;
}

} // namespace rmqha::logs
