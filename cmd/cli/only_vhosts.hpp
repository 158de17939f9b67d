#pragma once

#include "cmd/cli/options.hpp"

#include <algorithm>
#include <set>

namespace rmqha::cmd {

/// The vhosts of --only-vhost, or else of the context's only_vhost.
struct OnlyVhosts {
    std::vector<std::string> names; ///< empty: all

    bool empty() const { return names.empty(); }
    bool has(std::string const& vhost) const { return empty() || std::ranges::count(names, vhost) > 0; }
    std::set<std::string> as_set() const { return {names.begin(), names.end()}; }

    /// Removes the items of other vhosts.
    template <typename Items>
    void narrow(Items& items) const
    {
        std::erase_if(items, [this](auto const& one) { return !has(one.vhost); });
    }
};

/// `help` is followed by "; repeat for more". `spans_vhosts` says whether this run takes the context's; null: each
/// does.
void add_only_vhost(Command command, OnlyVhosts& vhosts, std::string const& help,
                    std::function<bool(Context&)> spans_vhosts = {});

/// For a command that works in one vhost unless it has --all-vhosts, which this adds too. --only-vhost implies that.
/// `verb`: "check".
Option add_all_vhosts(Command command, bool& all_vhosts, OnlyVhosts& vhosts, std::string const& verb);

/// For a command that cannot be limited, and changes something: it is refused in a context with only_vhost. Also warns
/// of --vhost, see set_all_vhosts().
void refuse_only_vhost(Command command, std::string const& reason);

/// For files that are about the vhosts `named`, where "" stands for the cluster: warns of those that are left out.
/// Throws Error(data) if none remains.
void report_left_out(Context& context, OnlyVhosts const& vhosts, std::set<std::string> const& named);

/// Throws Error(no) for a vhost that does not exist: a typo must not look like an empty vhost. Says nothing if the
/// broker cannot be reached.
void require_vhosts(Context& context, OnlyVhosts const& vhosts);

/// The same, and Error(denied) for one in which the user has no permission.
void require_permissions(Context& context, OnlyVhosts const& vhosts);

} // namespace rmqha::cmd
