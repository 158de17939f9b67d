#include "logs/losses.hpp"

#include <algorithm>
#include <map>
#include <optional>

namespace rmqha::logs {
namespace {

using namespace std::chrono_literals;

/// Nodes notice one failure up to half of net_ticktime (60 s) apart, and tell of it in parts.
constexpr auto k_one_failure = 2min;
/// So much later than the others a node notices only when it stood still meanwhile.
constexpr auto k_stood_still = 45s;
constexpr auto k_longest_hang = 24h;
constexpr auto* k_tick_timeout = "net_tick_timeout";
constexpr auto* k_closed = "connection_closed";
/// What a node did so long before it was lost has to do with it.
constexpr auto k_before = 2min;
constexpr auto k_after = 30s;
constexpr auto k_skew = 5s; ///< clocks of nodes may differ by so much

struct Told {
    Time time;
    std::string lost;
    std::string by;
    std::string reason;
    bool connection = false;
    std::optional<Time> before; ///< of what `by` had to say before
};

std::vector<Told> told_losses(Facts const& facts)
{
    std::vector<Told> told;
    for (auto const& episode : facts.timeline) {
        bool const connection = episode.kind == Kind::node_down || episode.kind == Kind::node_silent;
        if (connection || episode.kind == Kind::rabbit_down) {
            for (auto const& subject : episode.subjects()) {
                told.push_back({episode.first, subject, facts.node_of(episode),
                                episode.kind == Kind::node_down ? episode.detail : "", connection, episode.before});
            }
        }
    }
    return told;
}

/// A node that was seen again.
struct Return {
    std::string node;
    Time first;
    Time last;
};

std::vector<Return> told_returns(Facts const& facts)
{
    std::vector<Return> returns;
    for (auto const& episode : facts.timeline) {
        if (episode.kind == Kind::node_up || episode.kind == Kind::rabbit_up) {
            for (auto const& subject : episode.subjects()) {
                returns.push_back({subject, episode.first, episode.last});
            }
        }
    }
    return returns;
}

class Judge {
public:
    Judge(Facts const& facts, std::vector<Told> const& told) : m_facts(facts), m_told(told) {}

    void judge(Loss& loss) const
    {
        if (died(loss)) {
            loss.fate = Fate::died;
            return;
        }
        // A node that pauses or restarts because of a partition says that it stops, too.
        bool const by_itself = happened(loss, {Kind::heal_restart, Kind::minority_pause}, k_after);
        if (!by_itself && happened(loss, {Kind::stop_asked, Kind::stopped}, k_skew)) {
            loss.fate = Fate::stopped;
            return;
        }
        if (happened(loss, {Kind::boot_failed, Kind::database_corrupt}, k_skew)) {
            loss.fate = Fate::not_up;
            return;
        }
        bool const stood_still = find_mutual(loss);
        if (loss.connection && loss.woke) {
            loss.fate = stood_still ? Fate::hung : Fate::cut_off;
        } else if (by_itself) {
            loss.fate = Fate::restarted;
        } else if (ends(loss)) {
            loss.fate = Fate::silent;
        }
    }

private:
    /// Whether the node told of one of these not long before it was lost, without having started anew since, or not
    /// much later.
    bool happened(Loss const& loss, std::initializer_list<Kind> kinds, std::chrono::seconds later) const
    {
        return std::any_of(m_facts.timeline.begin(), m_facts.timeline.end(), [&](Episode const& episode) {
            return std::find(kinds.begin(), kinds.end(), episode.kind) != kinds.end() &&
                   m_facts.node_of(episode) == loss.node && episode.first <= loss.first + later &&
                   episode.last >= loss.first - k_before && !started_between(loss, episode);
        });
    }

    bool started_between(Loss const& loss, Episode const& before) const
    {
        auto const between = [&](Time time) { return time > before.last && time < loss.first; };
        return std::any_of(m_facts.timeline.begin(), m_facts.timeline.end(), [&](Episode const& episode) {
            return episode.kind == Kind::ready && m_facts.node_of(episode) == loss.node &&
                   (between(episode.first) || between(episode.last));
        });
    }

    bool died(Loss const& loss) const
    {
        return std::any_of(m_facts.timeline.begin(), m_facts.timeline.end(), [&](Episode const& episode) {
            return (episode.kind == Kind::died || episode.kind == Kind::killed) &&
                   m_facts.node_of(episode) == loss.node && episode.first <= loss.first + k_skew &&
                   episode.last >= loss.first - k_skew;
        });
    }

    /// Whom the node lost itself, and when first. Whether it had stood still by then: it noticed long after the others,
    /// or, where they missed its ticks, only found its connections closed; and meanwhile it had nothing to say.
    bool find_mutual(Loss& loss) const
    {
        bool missed_ticks = false;
        bool spoke = false;
        bool spoke_before = false; // while the others were missing its ticks
        for (auto const& told : m_told) {
            if (told.by == loss.node && told.connection && loss.by.contains(told.lost) &&
                told.time >= loss.first - k_before && told.time <= loss.first + k_longest_hang) {
                loss.mutual.insert(told.lost);
                loss.woke = std::min(loss.woke.value_or(told.time), told.time);
                missed_ticks = missed_ticks || told.reason.empty() || told.reason == k_tick_timeout;
                spoke = spoke || (told.before && *told.before > loss.first && *told.before < told.time - 2s);
                spoke_before = spoke_before || (told.before && *told.before > loss.first - k_stood_still &&
                                                *told.before < told.time - 2s);
            }
        }
        if (!loss.woke || spoke) {
            return false;
        }
        bool const one_sided = loss.reasons.contains(k_tick_timeout) && !missed_ticks;
        bool const woke_at_once = *loss.woke >= loss.first && !spoke_before && timed_out_alone(loss);
        return *loss.woke > loss.first + k_stood_still ||
               (one_sided && (*loss.woke > loss.first + k_skew || woke_at_once));
    }

    /// Whether no other node timed out at that time. A node that the network cuts off misses the ticks of all peers.
    bool timed_out_alone(Loss const& loss) const
    {
        return std::ranges::none_of(m_told, [&](Told const& told) {
            return told.reason == k_tick_timeout && told.lost != loss.node && told.time >= loss.first - k_after &&
                   told.time <= loss.first + k_after;
        });
    }

    /// Whether its logs end when it was lost, while another's goes on. Of a connection that is closed both ends hear at
    /// once: there it is enough that this one had no more to say, though the others, too, are quiet afterwards.
    bool ends(Loss const& loss) const
    {
        std::optional<Time> last;
        std::optional<Time> others;
        for (auto const& log : m_facts.logs) {
            if (log.last) {
                auto& latest = log.node == loss.node ? last : others;
                latest = std::max(latest.value_or(*log.last), *log.last);
            }
        }
        return last && others && *last <= loss.first + k_skew &&
               (*others >= *last + 1s || loss.reasons.contains(k_closed));
    }

    Facts const& m_facts;
    std::vector<Told> const& m_told;
};

} // namespace

std::vector<Loss> losses_of(Facts const& facts)
{
    auto const told = told_losses(facts);
    auto const returns = told_returns(facts);
    auto const back = [&returns](Loss const& loss, Time until) {
        return std::any_of(returns.begin(), returns.end(), [&](Return const& one) {
            return one.node == loss.node &&
                   ((one.first > loss.last && one.first < until) || (one.last > loss.last && one.last < until));
        });
    };
    std::vector<Loss> losses;
    std::map<std::string, std::size_t> latest;
    for (auto const& one : told) {
        auto const known = latest.find(one.lost);
        if (known == latest.end() || one.time > losses[known->second].first + k_one_failure ||
            back(losses[known->second], one.time)) {
            latest[one.lost] = losses.size();
            losses.push_back({.node = one.lost, .first = one.time, .last = one.time});
        }
        auto& loss = losses[latest[one.lost]];
        loss.last = std::max(loss.last, one.time);
        loss.by.insert(one.by);
        loss.connection = loss.connection || one.connection;
        if (!one.reason.empty()) {
            loss.reasons.insert(one.reason);
        }
    }
    Judge const judge(facts, told);
    for (auto& loss : losses) {
        judge.judge(loss);
    }
    return losses;
}

} // namespace rmqha::logs
