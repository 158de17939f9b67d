#include "logs/timeline.hpp"

#include "logs/repeats.hpp"

#include <algorithm>

namespace rmqha::logs {
namespace {

/// Beyond it there is nothing to be won.
constexpr auto k_widest_gap = std::chrono::days(1000);

void add_object(Episode& episode, std::string const& object)
{
    auto& objects = episode.objects;
    if (object.empty() || std::find(objects.begin(), objects.end(), object) != objects.end()) {
        return;
    }
    if (objects.size() < k_most_objects) {
        objects.push_back(object);
    } else {
        episode.more_objects = true;
    }
}

void join(Episode& to, Episode const& other)
{
    to.first = std::min(to.first, other.first);
    to.last = std::max(to.last, other.last);
    to.times += other.times;
    if (to.kind == Kind::client_refused && to.detail != other.detail) {
        auto const shared = without_names(to.detail);
        to.detail = shared == without_names(other.detail) ? shared : "various reasons";
    }
    for (auto const& object : other.objects) {
        add_object(to, object);
    }
    to.more_objects = to.more_objects || other.more_objects;
}

} // namespace

std::vector<std::string> Episode::subjects() const
{
    return subject.empty() ? objects : std::vector{subject};
}

void Timeline::add(Event const& event)
{
    if (event.kind == Kind::identity || event.kind == Kind::boot || event.kind == Kind::raft_start ||
        event.kind == Kind::other_error) {
        return;
    }
    Episode episode{event.time, event.until, 1, event.kind, event.node, {}, event.detail, event.before, {}, false};
    if (traits_of(event.kind).about == About::node) {
        episode.subject = event.subject;
    } else {
        add_object(episode, event.subject);
    }
    put(std::move(episode));
    if (m_episodes.size() > k_most_episodes && (m_gap < k_widest_gap || m_by_subject)) {
        make_room();
    }
}

void Timeline::put(Episode episode)
{
    if (!m_by_subject && !episode.subject.empty()) {
        episode.objects.insert(episode.objects.begin(), episode.subject);
        episode.subject.clear();
    }
    bool const by_reason = m_by_subject && episode.kind == Kind::client_refused;
    Key key(episode.kind, episode.node, by_reason ? without_names(episode.detail) : episode.subject);
    auto const known = m_latest.find(key);
    if (known != m_latest.end()) {
        auto& latest = m_episodes[known->second];
        // Deaths and starts are counted one by one: between them lies a life.
        bool const single = m_gap < std::chrono::minutes(2) && episode.kind == Kind::died;
        if (!single && episode.first <= latest.last + m_gap) {
            join(latest, episode);
            return;
        }
        known->second = m_episodes.size();
    } else {
        m_latest.emplace(std::move(key), m_episodes.size());
    }
    m_episodes.push_back(std::move(episode));
}

void Timeline::make_room()
{
    while (m_episodes.size() > k_most_episodes / 2 && (m_gap < k_widest_gap || m_by_subject)) {
        if (m_gap < k_widest_gap) {
            m_gap *= 4;
        } else {
            m_by_subject = false;
        }
        auto episodes = std::move(m_episodes);
        m_episodes.clear();
        m_latest.clear();
        for (auto& episode : episodes) {
            put(std::move(episode));
        }
    }
}

std::vector<Episode> Timeline::episodes() const
{
    auto sorted = m_episodes;
    std::stable_sort(sorted.begin(), sorted.end(),
                     [](Episode const& left, Episode const& right) { return left.first < right.first; });
    return sorted;
}

} // namespace rmqha::logs
