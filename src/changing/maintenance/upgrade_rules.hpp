#pragma once

#include "audit/judging.hpp"
#include "base/advice.hpp"
#include "maintenance/upgrade.hpp"
#include "release/catalog.hpp"

/// The rules for one step of an upgrade. All are pure, and append their findings.
namespace rmqha::maintenance {

/// One step, and all that its rules judge by.
struct Crossing {
    UpgradeFacts const& facts;
    Accepted const& accepted;
    release::Catalog before;
    release::Catalog after;
    release::Version to; ///< without a patch unless the user gave one for this step
    bool is_next = true; ///< the nodes run `before` now

    std::string name() const { return to_string(to); }
    bool changes(release::Feature feature) const
    {
        return has(before.version(), feature) != has(after.version(), feature);
    }
    /// Whether the step ends the default permission for a deprecated feature.
    bool denies(std::string_view feature) const;
    /// The same, and some node's rabbitmq.conf is not known to permit it.
    bool denies_here(std::string_view feature) const;
};

audit::Finding about_cluster(std::string code, health::Severity severity, std::string evidence, base::Advice remedy);

/// Something that rmqha cannot judge, and the user can vouch for with --accept.
struct OpenQuestion {
    std::string code;
    std::string object;
    std::string key; ///< for --accept
    std::string evidence;
    base::Advice advice;
};
/// UNKNOWN, or a warning once it is accepted.
audit::Finding finding_of(OpenQuestion const& question, Accepted const& accepted);

std::string client_label(management::ClientConnection const& connection);

/// The remedy's last clause for a deprecated feature.
std::string permitted_by(std::string_view feature);

void add_required_flags(Crossing const& step, audit::Findings& out);
/// Of an upgrade to a release whose requirements are not known.
void add_disabled_flags(UpgradeFacts const& facts, audit::Findings& out);
/// Settings, plugins, and files that cannot be checked.
void add_config_findings(Crossing const& step, audit::Findings& out);
/// Policies, queues and deprecated features, in the cluster and in definitions that are imported at boot.
void add_removed_features(Crossing const& step, audit::Findings& out);
void add_client_findings(Crossing const& step, audit::Findings& out);
/// Defaults that lose or refuse messages from the new release on.
void add_changed_defaults(Crossing const& step, audit::Findings& out);
/// What this cluster's queues and clients will meet differently.
void add_changed_behavior(Crossing const& step, audit::Findings& out);

} // namespace rmqha::maintenance
