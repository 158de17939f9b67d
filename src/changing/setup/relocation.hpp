#pragma once

#include "setup/setup.hpp"

#include <set>
#include <string>
#include <vector>

/// The definitions of one vhost, for another. All of it is pure.
namespace rmqha::setup {

/// The vhosts that the files name; a pattern counts as one.
std::set<std::string> named_vhosts(Setup const& files);

/// Moves all objects and policies into `target`. A shovel comes along only if both its ends are in its own vhost, by
/// URIs without a host; a copy of any other shovel or upstream would take messages away from the original. Returns what
/// was left out for that reason. Throws Error(data) if the files are about several other vhosts.
std::vector<Identity> relocate(Setup& files, std::string const& target);

} // namespace rmqha::setup
