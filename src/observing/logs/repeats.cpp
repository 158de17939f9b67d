#include "logs/repeats.hpp"

#include <algorithm>

namespace rmqha::logs {
namespace {

constexpr std::size_t k_most_groups = 400; // of each kind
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

/// The more frequent half stays. The others lose their names, and if that leaves too many, their texts.
void merge_rarest(std::map<std::string, Repeat>& groups)
{
    std::vector<std::pair<std::string, Repeat>> all(groups.begin(), groups.end());
    std::ranges::stable_sort(all, std::greater(), [](auto const& one) { return one.second.times; });
    auto const rare = all.begin() + std::ssize(all) / 2;
    groups = {all.begin(), rare};
    for (auto& [key, group] : std::ranges::subrange(rare, all.end())) {
        auto const rough = without_names(group.text);
        bool const keeps_text = !key.empty() && (groups.size() < k_most_groups / 4 * 3 || groups.contains(rough));
        group.text = keeps_text ? rough : "(various others)";
        if (auto const [place, is_new] = groups.try_emplace(keeps_text ? rough : "", group); !is_new) {
            add_to(place->second, group);
        }
    }
}

} // namespace

std::string without_names(std::string_view text)
{
    return shape_of(text, Names::dropped);
}

void add_to(Repeat& sum, Repeat const& more)
{
    sum.times += more.times;
    sum.first = std::min(sum.first, more.first);
    sum.last = std::max(sum.last, more.last);
    sum.nodes.insert(more.nodes.begin(), more.nodes.end());
    for (auto const& [client, times] : more.clients) {
        if (sum.clients.size() < k_most_clients || sum.clients.contains(client)) {
            sum.clients[client] += times;
        }
    }
    for (auto const& entry : more.connections) {
        if (sum.clients.contains(entry.first)) {
            sum.connections.insert(entry);
        }
    }
}

Repeat& Repeats::group_of(Event const& event)
{
    auto& groups = m_groups[event.kind];
    auto const key = shape_of(event.detail, Names::kept);
    if (groups.size() >= k_most_groups && !groups.contains(key)) {
        merge_rarest(groups);
    }
    return groups.try_emplace(key, Repeat{event.kind, event.detail, 0, event.time, event.time}).first->second;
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
