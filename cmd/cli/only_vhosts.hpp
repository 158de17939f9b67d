#pragma once

#include "cmd/cli/options.hpp"

#include <algorithm>
#include <set>

namespace rmqha::cmd {

/// The vhosts that a command is limited to.
struct OnlyVhosts {
    std::vector<std::string> names; ///< empty: all
    bool is_given_vhost = false;    ///< the one name is that of --vhost, its variable or a URI
    bool is_widened = false;        ///< by --all-vhosts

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

/// For a change or an export that spans vhosts: --only-vhost and --all-vhosts. Without these, a vhost that is given is
/// the limit, if `applies` says so or is null; else only_vhost is. A change must be within only_vhost in any case.
void add_vhost_limit(Command command, OnlyVhosts& vhosts, std::string const& help, OptionCondition applies = {});

/// For files that are about the vhosts `named`, where "" stands for the cluster: names those that are left out.
/// Throws Error(data) if none remains.
void report_left_out(Context& context, OnlyVhosts const& vhosts, std::set<std::string> const& named);

/// Throws Error(no) for a vhost that does not exist: a typo must not look like an empty vhost. Says nothing if the
/// broker cannot be reached.
void require_vhosts(Context& context, OnlyVhosts const& vhosts);

/// The same, and Error(denied) for one in which the user has no permission.
void require_permissions(Context& context, OnlyVhosts const& vhosts);

} // namespace rmqha::cmd
