#pragma once

#include "site/definitions.hpp"
#include "site/links.hpp"
#include "site/unbound.hpp"

namespace rmqha::site {

/// What it takes to make one site the standby of the other, or to bring it up to date.
struct Plan {
    Record record{};                              ///< as it will be
    std::chrono::system_clock::time_point time{}; ///< when the active site was inspected; set by plan_setup()
    SiteFacts active{};
    SiteFacts standby{};
    std::vector<QueueCoverage> queues{};
    DefinitionPlan definitions{};
    std::map<std::string, std::string> passwords{}; ///< of the link users, by vhost
    std::vector<LinkChange> links{};
    Unbound unbound{};
    std::vector<Permission> revoked{};         ///< at the standby
    std::vector<std::string> drift{};          ///< the objects that are not as they should be, without orphaned buffers
    std::vector<std::string> foreign_links{};  ///< the active site's own shovels and upstreams, which are not copied
    std::vector<std::string> emptied_vhosts{}; ///< the active site has lost its data there, and the standby has copies
    std::vector<std::string> unfenceable{};    ///< clients of the active site; only plan_setup() looks for them
    std::vector<std::string> cautions{};       ///< see add_cautions()
    std::vector<setup::Obstacle> obstacles{};
    std::vector<topology::Difference> link_losses{}; ///< of the sites' own federation links; set by plan_setup()
    bool changes_record = false;                     ///< this and the next two are set by plan_setup()
    bool replaces_standby = false;
    bool may_give_up_copies = false; ///< those of unbound links that do not drain

    bool empty() const { return definitions.compared.empty() && links.empty() && revoked.empty() && !changes_record; }
    std::string const& site_name(Slot slot) const { return slot == record.active ? active.name : standby.name; }
    LinkQuestion link_question() const;
};

/// `record` is the one so far, with the patterns and members that are wanted. Its vhosts and permissions are brought up
/// to date. Pure but for the passwords of new link users.
Plan plan_of(Record const& record, SiteFacts active, SiteFacts standby);

/// "a", "a and 3 more".
std::string first_and_more(std::vector<std::string> const& titles);

} // namespace rmqha::site
