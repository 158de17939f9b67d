#pragma once

#include "policy/desired.hpp"
#include "setup/object.hpp"
#include "setup/variables.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::setup {

/// An object as a file wants it: in the vhost it names, or in every one that `vhosts` matches.
struct Wanted {
    Object object;                       ///< with the fields that the file has
    std::optional<std::string> vhosts{}; ///< a pattern, as those of policies
    std::string place{};                 ///< how messages call it: "shop.toml:12: queue 3"
};

/// What files say.
struct Setup {
    std::vector<Wanted> objects{};
    std::vector<policy::WantedPolicy> policies{};
    std::set<std::string> vhosts{}; ///< that the files list, by name
    std::set<Kind> kinds{};         ///< those with a list, be it empty: what is missing there can be deleted
    bool has_policies = false;
    std::string version{};            ///< of the broker that exported the definitions; empty: it is not said
    std::vector<std::string> notes{}; ///< what was passed over, and other doubts
    /// Queues that definitions give no type, and that count as classic because their vhost has no other default there.
    std::set<Identity> untyped{};
    std::vector<std::string> commands{}; ///< a note on each password_command: whether it was run
};

struct ReadOptions {
    std::string path;                  ///< for messages; what ends in .toml is TOML
    std::string default_vhost = "/";   ///< for what names none
    bool vhost_given = false;          ///< it was asked for: definitions of a single vhost are for this one
    bool allow_unknown = false;        ///< policy keys of plugins
    bool of_cluster = false;           ///< what a running cluster has: a queue without a type is classic
    bool is_answer = false;            ///< of the broker: a field that it lacks is unknown, and gets no default
    bool skips_unfilled_links = false; ///< a shovel or upstream with a variable that is not given is only noted
    Variables variables{};
    policy::Checkpoint checkpoint = [] {}; ///< called for each entry
};

/// Reads TOML or JSON of our own, or definitions as RabbitMQ exports them, whole or of one vhost. Throws Error(data)
/// naming path, line and entry.
Setup parse_setup(std::string const& text, ReadOptions const& options);

/// Both files as one.
void add(Setup& setup, Setup other);

/// What files want of a cluster.
struct Desired {
    std::vector<Object> objects{}; ///< sorted by identity; each once
    policy::Desired policies{};
    std::set<std::string> vhosts{}; ///< that the files list by name
    std::set<Kind> kinds{};
    std::set<std::pair<Kind, std::string>> places{}; ///< the vhosts that each list's entries name; no pattern does
    std::vector<std::string> pruned_policies{}; ///< sorted: vhosts in which policies that are missing can be deleted
    bool has_policies = false;
    std::vector<Object> unmanaged{}; ///< sorted; what belongs to clients and plugins: see set_aside_unmanaged()
    bool is_partial = false;         ///< see keep_vhosts(): it says nothing of users and global parameters
    std::set<Kind> hidden_kinds{};   ///< of a cluster: those that the user may not read

    /// Whether what is missing there can be deleted: the files have this list, and are about all of the vhost, or at
    /// least about its objects of this kind.
    bool covers(Kind kind, std::string const& vhost) const
    {
        return kinds.contains(kind) && (vhosts.contains(vhost) || places.contains({kind, vhost}));
    }
};

/// The same for a cluster with these vhosts. An entry that names its vhost counts before one that comes by a pattern;
/// of vhosts, each member does. Throws Error(data) with both places when entries contradict each other.
Desired expanded(Setup const& setup, std::set<std::string> const& vhosts);

/// Gives each queue without a type the one that it would get in its vhost.
void resolve_queue_types(Desired& state);

/// Throws Error(no) for one of `wanted` that is not among `known`.
void require_vhosts(std::set<std::string> const& wanted, std::set<std::string> const& known);

/// Removes what is in other vhosts than these, and users and global parameters. Nothing else is pruned then.
void keep_vhosts(Desired& state, std::set<std::string> const& vhosts);

/// Those that are objects of it.
std::set<std::string> vhosts_of(Desired const& state);

} // namespace rmqha::setup
