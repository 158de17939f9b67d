#pragma once

#include "site/plan.hpp"

// Which part of a plan loses nothing, and so needs nobody's consent. All of it is pure.
namespace rmqha::site {

/// Why a vhost that the pattern matches is left to `site setup`; empty if it is not.
std::string why_vhost_is_held(SiteFacts const& active, SiteFacts const& standby, Record const& record,
                              std::string const& vhost);

/// Makes the site look as if it did not have these vhosts, so that no plan touches them.
void hide_vhosts(SiteFacts& site, std::set<std::string> const& vhosts);

/// The changes of definitions that need consent. The plan's deletions must have been counted, and it must outlive the
/// result.
ChangeFilter risky_definitions(Plan const& plan);

/// Leaves the changes of links that need no consent, and returns the titles of the others. The standby must have its
/// definitions by now.
std::vector<std::string> drop_risky_links(std::vector<LinkChange>& changes, Plan const& plan, Unbound const& unbound);

} // namespace rmqha::site
