#pragma once

#include "management/request.hpp"
#include "site/facts.hpp"

namespace rmqha::site {

/// The order of changes, over both sites. A link starts only when the whole path of its messages exists, and stops
/// before any of it is deleted.
enum class Stage {
    stop_links,
    access,
    declare,
    bind,
    receive,
    start_links,
    tap, ///< extra_bcc is set after this stage
    unbind,
    mark,
    delete_exchanges,
    delete_queues,
    clean_up
};

/// One change to what names.hpp describes. It is a request, a binding, or else the anchor's message.
struct LinkChange {
    Slot slot = 0;
    Stage stage = Stage::declare;
    bool deletes = false;
    std::string vhost{};
    std::string title{};
    std::string queue{}; ///< the application's queue that it is for, if it is for one
    std::optional<management::Write> request{};
    std::optional<topology::Binding> binding{};
    std::optional<std::uint64_t> messages{}; ///< of a queue that is deleted
    std::string replicated_queue{};          ///< the name of a deleted queue, unless that is classic
    bool is_orphan = false;                  ///< a buffer that no link consumes from
    bool is_upgrade = false;                 ///< replaces what an earlier release has set up, and still works

    bool deletes_link() const { return deletes && stage != Stage::unbind; }
    bool deletes_queue() const { return stage == Stage::delete_queues; }
};

struct LinkQuestion {
    Record const& record; ///< without vhosts, everything is deleted
    std::vector<QueueCoverage> const& queues;
    std::array<SiteFacts const*, 2> sites;        ///< by slot; one may be null if everything is deleted
    std::map<std::string, std::string> passwords; ///< of the link users, by vhost
};

/// What is missing, wrong or left over at both sites, in a safe order. Pure.
std::vector<LinkChange> plan_links(LinkQuestion const& question);

/// The password of the vhost's own link user, from its upstream; empty if that has none. Pure.
std::string link_password(SiteFacts const& site, std::string const& vhost);
/// Whether the site has the link user that releases up to 0.6.0 shared among all vhosts. Pure.
bool has_shared_link_user(SiteFacts const& site);

/// Of our policies. One of the operator's that reaches it could put limits on the copies.
inline constexpr int k_policy_priority = 1'000'000;

/// Throws Error.
void apply_link_change(Site& site, LinkChange const& change);

} // namespace rmqha::site
