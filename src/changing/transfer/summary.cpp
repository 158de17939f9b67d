#include "transfer/summary.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

namespace {

Sample sample_of(MessageView const& message, std::uint64_t number)
{
    auto const& delivery = message.delivery();
    return {.number = number,
            .delivery = {.redelivered = delivery.redelivered,
                         .exchange = delivery.exchange,
                         .routing_key = delivery.routing_key,
                         .properties = message.properties(),
                         .body = delivery.body.substr(0, Sample::k_longest_body)},
            .size = delivery.body.size(),
            .death = message.death() != nullptr ? std::optional(*message.death()) : std::nullopt,
            .age = message.age()};
}

} // namespace

Groups::Groups(std::vector<MessageField> fields) : m_fields(std::move(fields)) {}

bool Groups::add(MessageView const& message)
{
    Key key;
    for (auto const& field : m_fields) {
        auto const value = field.value_in(message);
        key.push_back(value ? std::optional(value->text.substr(0, k_longest_text)) : std::nullopt);
    }
    auto place = m_groups.find(key);
    if (place == m_groups.end()) {
        if (m_groups.size() == k_most_counted) {
            auto const kept = largest(k_most_counted / 2);
            m_groups.clear();
            for (auto const& group : kept) {
                m_groups.emplace(group.key, group);
            }
        }
        place = m_groups.emplace(key, Group{.key = key}).first;
    }
    auto& group = place->second;
    if (auto const age = message.age()) {
        group.oldest = std::max(group.oldest.value_or(*age), *age);
        group.newest = std::min(group.newest.value_or(*age), *age);
    }
    ++m_messages;
    return ++group.messages == 1;
}

std::vector<Groups::Group> Groups::largest(std::size_t count) const
{
    std::vector<Group> groups;
    groups.reserve(m_groups.size());
    for (auto const& entry : m_groups) {
        groups.push_back(entry.second);
    }
    std::stable_sort(groups.begin(), groups.end(),
                     [](auto const& a, auto const& b) { return a.messages > b.messages; });
    groups.resize(std::min(groups.size(), count));
    return groups;
}

std::uint64_t Groups::others() const
{
    auto rest = m_messages;
    for (auto const& group : largest_first()) {
        rest -= group.messages;
    }
    return rest;
}

Summary::Summary(std::vector<MessageField> const& by, std::size_t samples)
    : m_most_samples(samples), m_causes({MessageField("origin", ""), MessageField("reason", "")})
{
    for (auto const& field : by) {
        m_chosen.emplace_back(std::vector{field});
    }
}

void Summary::add(MessageView const& message)
{
    ++m_messages;
    m_body_bytes += message.delivery().body.size();
    m_dead_letters += message.death() != nullptr ? 1U : 0U;
    if (auto const age = message.age()) {
        ++m_ages.at(static_cast<std::size_t>(std::upper_bound(k_age_limits.begin(), k_age_limits.end(), *age) -
                                             k_age_limits.begin()));
    } else {
        ++m_without_age;
    }
    bool is_first = m_causes.add(message);
    for (auto& groups : m_chosen) {
        is_first = groups.add(message) || is_first;
    }
    if (auto& samples = is_first ? m_first_of_group : m_further; samples.size() < m_most_samples) {
        samples.push_back(sample_of(message, m_messages));
    }
}

std::vector<Sample> Summary::samples() const
{
    auto samples = m_first_of_group;
    for (std::size_t i = 0; i < m_further.size() && samples.size() < m_most_samples; ++i) {
        samples.push_back(m_further[i]);
    }
    std::sort(samples.begin(), samples.end(), [](auto const& a, auto const& b) { return a.number < b.number; });
    return samples;
}

} // namespace rmqha::transfer
