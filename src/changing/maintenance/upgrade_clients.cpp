#include "base/advice.hpp"
#include "maintenance/upgrade_rules.hpp"

#include <fmt/format.h>

namespace rmqha::maintenance {
namespace {

using health::Severity;

void add_small_frames(Crossing const& step, audit::Findings& out)
{
    constexpr auto* k_code = "UPGRADE-FRAME-MAX";
    auto const* const connections = value_of(step.facts.connections);
    if (connections == nullptr) {
        out.push_back(audit::not_told(k_code, "the clients' frame sizes", *problem_of(step.facts.connections)));
        return;
    }
    audit::Seen small;
    audit::Seen unreported;
    for (auto const& connection : *connections) {
        if (!connection.protocol.empty() && !connection.protocol.starts_with("AMQP 0")) {
            continue;
        }
        if (!connection.frame_max) {
            unreported.add(client_label(connection));
        } else if (*connection.frame_max > 0 && *connection.frame_max < release::k_large_minimum_frame) {
            small.add(client_label(connection));
        }
    }
    if (!small.empty()) {
        out.push_back(
            small.finding(k_code, Severity::critical,
                          fmt::format("its frame_max is below {}, and {} refuses such clients",
                                      release::k_large_minimum_frame, step.name()),
                          "have these clients use a frame_max of 131072; amqplib for Node.js does from 0.10.7 on"));
    }
    if (!unreported.empty()) {
        auto finding = finding_of(
            {.code = k_code,
             .object = {},
             .key = "frame_max",
             .evidence = "its frame_max is not reported: the connection is new, or statistics are disabled",
             .advice = fmt::format("ask again, or make sure that it is {} or more", release::k_large_minimum_frame)},
            step.accepted);
        out.push_back(unreported.finding(k_code, finding.severity, finding.evidence, finding.remedy));
    }
}

/// The request still succeeds when the feature is denied.
void add_global_prefetch(Crossing const& step, audit::Findings& out)
{
    constexpr auto* k_code = "UPGRADE-GLOBAL-PREFETCH";
    auto const effect = fmt::format("{} applies a global prefetch limit to each consumer instead", step.name());
    auto const* const channels = value_of(step.facts.channels);
    audit::Seen global;
    bool unreported = channels == nullptr;
    for (auto const& channel : channels == nullptr ? std::vector<management::ChannelPrefetch>{} : *channels) {
        unreported = unreported || !channel.global;
        if (channel.global > 0U) {
            global.add("channel " + channel.name);
        }
    }
    auto const remedy = "have clients set a prefetch for each consumer, " + permitted_by("global_qos");
    if (!global.empty()) {
        out.push_back(global.finding(k_code, Severity::warning, effect, remedy));
    } else if (unreported) {
        out.push_back(
            about_cluster(k_code, Severity::warning, effect + ", and it is not known which channels set one", remedy));
    }
}

/// No broker reports which addresses these clients use.
void add_amqp_1_0(Crossing const& step, audit::Findings& out)
{
    constexpr auto* k_code = "UPGRADE-AMQP-1.0";
    auto const* const connections = value_of(step.facts.connections);
    if (connections == nullptr) {
        out.push_back(audit::not_told(k_code, "the clients' protocols", *problem_of(step.facts.connections)));
        return;
    }
    audit::Seen clients;
    for (auto const& connection : *connections) {
        if (connection.protocol.contains("AMQP 1")) {
            clients.add(client_label(connection));
        }
    }
    if (clients.empty()) {
        return;
    }
    if (step.denies_here("amqp_address_v1")) {
        out.push_back(
            clients.finding(k_code, Severity::warning, "AMQP 1.0 clients with addresses of version 1 are refused",
                            "make sure that they use version 2 (/queues/NAME), " + permitted_by("amqp_address_v1")));
    }
    out.push_back(about_cluster(k_code, Severity::warning,
                                "a cluster that had the AMQP 1.0 plugin on 3.13 must restart its nodes once after the "
                                "feature flag rabbitmq_4.0.0 was enabled",
                                "unless that has happened: " + base::command("rmqha cluster rolling-restart")));
}

} // namespace

std::string client_label(management::ClientConnection const& connection)
{
    auto const& title = connection.given_name.empty() ? connection.product : connection.given_name;
    return fmt::format("connection {} ({}{}user {})", connection.name, title, title.empty() ? "" : ", ",
                       connection.user);
}

void add_client_findings(Crossing const& step, audit::Findings& out)
{
    if (step.changes(release::Feature::large_minimum_frame)) {
        add_small_frames(step, out);
    }
    if (step.denies_here("global_qos")) {
        add_global_prefetch(step, out);
    }
    if (step.denies("amqp_address_v1")) {
        add_amqp_1_0(step, out);
    }
}

} // namespace rmqha::maintenance
