#pragma once

#include "session/lock.hpp"
#include "site/site.hpp"

namespace rmqha::site {

/// A lock in a vhost of the site. Throws session::LockTaken, and Error if the broker refuses it.
std::unique_ptr<session::Lock> lock_site(Site& site, session::LockOptions options);

class Pair;

/// Keeps other commands from changing the pair: locks these members of it. Throws Error(unavailable) if another command
/// is at work, or has changed the record since it was read. It waits for `site run`, and takes up what that has
/// changed.
std::vector<std::unique_ptr<session::Lock>> lock_changes(Pair& pair, std::vector<Site*> const& sites);

/// A lock is lost with its connection. Throws Error(unavailable) if the record at this member has been replaced or
/// removed since the pair read it.
void require_same_decision(Pair& pair, Site& member);

} // namespace rmqha::site
