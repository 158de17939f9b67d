#pragma once

#include "site/pair.hpp"
#include "site/plan.hpp"

#include <functional>

namespace rmqha::site {

/// What the follower needs of the trimmer, with which it shares a thread.
struct FollowerHooks {
    std::function<std::uint64_t(QueueKey const&)> release; ///< see KeepOptions
    std::function<void(QueueKey const&, std::uint64_t backlog)> note_new_tap;
    std::function<void()> keep_alive; ///< called during long work
};

/// Keeps the standby's definitions and links in step with the active site, as far as that loses nothing. Internal to
/// src/site.
class Follower {
public:
    Follower(Pair& pair, base::Duration interval, FollowerHooks hooks);

    /// Reads the definitions of the active site, and acts if they have changed: first on users and their access. Both
    /// sites must be members, and no switch be under way. Throws Error if it could not begin.
    void round();

    /// What needs `site setup`, or has failed.
    std::vector<std::string> const& pending() const { return m_pending; }
    /// Those that the active site had in the last round, and the pattern matches; nothing before the first.
    std::optional<std::set<std::string>> const& vhosts() const { return m_vhosts; }

private:
    void carry_access(SiteFacts const& active);
    void carry_rest();
    std::set<std::string> held_vhosts(SiteFacts const& active, SiteFacts const& standby);
    bool is_empty(SiteFacts const& standby, std::string const& vhost);
    void carry_definitions(Plan& plan);
    void make_links(Plan const& plan, std::vector<LinkChange> const& changes);
    void note_new_taps(Plan const& plan, std::vector<LinkChange> const& made);
    void attempt(std::function<void()> const& work);
    void write(Record const& record);

    Pair& m_pair;
    base::Duration m_interval;
    FollowerHooks m_hooks;
    std::optional<setup::Desired> m_watched; ///< see watched_part()
    std::optional<std::set<std::string>> m_vhosts;
    std::vector<std::string> m_pending;
    std::chrono::system_clock::time_point m_reported{};
    base::TimePoint m_access_at{};  ///< when access was last carried over
    base::TimePoint m_compare_at{}; ///< even without a change
    base::Duration m_retry_delay{};
};

} // namespace rmqha::site
