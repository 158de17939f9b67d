#include "topology/topic_index.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace rmqha::topology {
namespace {

/// An empty key has none.
auto words_in(std::string_view key)
{
    return key | std::views::split('.') | std::views::transform([](auto word) { return std::string_view(word); });
}

} // namespace

bool topic_matches(std::string_view pattern, std::string_view routing_key)
{
    Binding const binding{.source = {}, .destination = {}, .routing_key = std::string(pattern)};
    TopicIndex index;
    index.add(binding);
    return !index.matching(routing_key).empty();
}

void TopicIndex::add(Binding const& binding)
{
    std::size_t at = 0;
    for (auto const word : words_in(binding.routing_key)) {
        at = m_nodes[at].next.try_emplace(word, m_nodes.size()).first->second;
        if (at == m_nodes.size()) {
            m_nodes.push_back({.repeats = word == "#"});
        }
    }
    m_nodes[at].bindings.push_back(&binding);
}

std::vector<Binding const*> TopicIndex::matching(std::string_view routing_key) const
{
    std::vector<std::size_t> reached; // by the words so far
    auto const follow = [&](std::size_t from, std::string_view word) {
        if (auto const found = m_nodes[from].next.find(word); found != m_nodes[from].next.end()) {
            reached.push_back(found->second);
        }
    };
    auto const close = [&] {                               // "#" also stands for no word
        for (std::size_t i = 0; i < reached.size(); ++i) { // NOLINT(modernize-loop-convert): it grows
            follow(reached[i], "#");
        }
        std::ranges::sort(reached);
        reached.erase(std::ranges::unique(reached).begin(), reached.end());
    };
    reached.push_back(0);
    close();
    for (auto const word : words_in(routing_key)) {
        for (auto const from : std::exchange(reached, {})) {
            follow(from, word);
            follow(from, "*");
            if (m_nodes[from].repeats) {
                reached.push_back(from);
            }
        }
        close();
    }
    std::vector<Binding const*> bindings;
    for (auto const at : reached) {
        bindings.append_range(m_nodes[at].bindings);
    }
    return bindings;
}

} // namespace rmqha::topology
