#include "logs/cause.hpp"

#include "logs/cause_rules.hpp"
#include "logs/words.hpp"

#include "base/units.hpp"
#include "release/version.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace rmqha::logs {
namespace {

using Rule = Causes (*)(Case const&);

constexpr std::array<Rule, 41> k_rules{database_corrupt,
                                       disk_full,
                                       port_taken,
                                       name_taken,
                                       host_unknown,
                                       cookie_exposed,
                                       cookie_mismatch,
                                       feature_flag_missing,
                                       release_downgraded,
                                       node_renamed,
                                       cluster_disagrees,
                                       peers_missing,
                                       boot_failed,
                                       boot_unfinished,
                                       node_hung,
                                       network_partition,
                                       started_apart,
                                       node_died,
                                       node_silent,
                                       node_lost,
                                       node_stopped,
                                       minority_paused,
                                       metadata_stuck,
                                       link_saturated,
                                       memory_alarm,
                                       disk_alarm,
                                       descriptors_out,
                                       messages_lost,
                                       mirrors_unsynchronised,
                                       queue_not_replicated,
                                       elections,
                                       plugin_skipped,
                                       consumers_time_out,
                                       clients_do_not_read,
                                       heartbeats_missed,
                                       clients_vanish,
                                       handshakes_unfinished,
                                       logins_refused,
                                       clients_refused,
                                       negotiation_refused,
                                       tool_cookie};

} // namespace

std::string_view to_string(Certainty certainty)
{
    constexpr std::array<std::string_view, 3> k_names{"certain", "probable", "possible"};
    return k_names.at(static_cast<std::size_t>(certainty));
}

std::vector<Cause> causes_of(Facts const& facts)
{
    auto losses = losses_of(facts);
    auto separations = separations_of(facts, losses);
    Case const the_case{facts, std::move(losses), std::move(separations)};
    std::vector<Cause> causes;
    for (auto const rule : k_rules) {
        auto found = rule(the_case);
        std::stable_sort(found.begin(), found.end(), [](Cause const& left, Cause const& right) {
            return left.certainty != right.certainty ? left.certainty < right.certainty : left.first < right.first;
        });
        std::move(found.begin(), found.end(), std::back_inserter(causes));
    }
    return causes;
}

std::vector<Episode const*> Case::of(std::initializer_list<Kind> kinds) const
{
    std::vector<Episode const*> found;
    for (auto const& episode : facts.timeline) {
        if (std::find(kinds.begin(), kinds.end(), episode.kind) != kinds.end()) {
            found.push_back(&episode);
        }
    }
    return found;
}

std::vector<Loss const*> Case::lost(Fate fate) const
{
    std::vector<Loss const*> found;
    for (auto const& loss : losses) {
        if (loss.fate == fate) {
            found.push_back(&loss);
        }
    }
    return found;
}

bool Case::unrest(Time first, Time last) const
{
    constexpr auto k_around = std::chrono::minutes(2);
    auto const around = [&](Time from, Time to) { return from <= last + k_around && to >= first - k_around; };
    auto const stirs = of({Kind::start, Kind::died, Kind::partition, Kind::partition_at_start, Kind::heal_restart,
                           Kind::minority_pause, Kind::node_drained, Kind::stop_asked});
    return std::any_of(losses.begin(), losses.end(), [&](Loss const& loss) { return around(loss.first, loss.last); }) ||
           std::any_of(stirs.begin(), stirs.end(),
                       [&](Episode const* episode) { return around(episode->first, episode->last); });
}

bool Case::unrest_throughout(Episode const& episode) const
{
    std::array const moments{episode.first, episode.first + (episode.last - episode.first) / 2, episode.last};
    return std::ranges::all_of(moments, [this](Time moment) { return unrest(moment, moment); });
}

ContainerInfo const* Case::container_of(std::string const& node) const
{
    auto const log =
        std::ranges::find_if(facts.logs, [&](auto const& one) { return one.node == node && one.container; });
    return log == facts.logs.end() ? nullptr : &*log->container;
}

std::string Case::version_of(std::string const& node) const
{
    std::string own;
    std::string any;
    for (auto const* const start : of({Kind::start})) {
        if (release::parse_version(start->detail)) {
            any = start->detail;
            own = facts.node_of(*start) == node ? any : own;
        }
    }
    return own.empty() ? any : own;
}

std::string moment_text(Time time)
{
    auto const whole = std::chrono::floor<std::chrono::seconds>(time);
    return fmt::format("{:%Y-%m-%d %H:%M:%S}Z", fmt::gmtime(std::chrono::system_clock::to_time_t(whole)));
}

std::string span_text(Time from, Time to)
{
    return base::format_duration(std::chrono::duration_cast<base::Duration>(to - from));
}

std::string times_text(std::uint64_t times)
{
    return times == 1 ? "once" : base::format_count(times) + " times";
}

std::string evidence_of(Case const& the_case, Episode const& episode)
{
    auto subject = episode.subject;
    if (!episode.objects.empty()) {
        constexpr std::size_t k_named = 3;
        auto const& objects = episode.objects;
        auto const named = std::min(objects.size(), k_named);
        subject += subject.empty() ? "" : ", ";
        subject +=
            fmt::format("{}", fmt::join(objects.begin(), objects.begin() + static_cast<std::ptrdiff_t>(named), ", "));
        if (objects.size() > named || episode.more_objects) {
            subject += ", ...";
        }
    }
    auto text = fmt::format("{} {}: {}", moment_text(episode.first), the_case.facts.node_of(episode),
                            text_of(episode.kind, subject, episode.detail));
    if (episode.times > 1) {
        text += fmt::format(", {} until {}", times_text(episode.times), moment_text(episode.last));
    }
    return text;
}

std::string loss_text(Loss const& loss)
{
    auto text = fmt::format("{} {}: lost by {}", moment_text(loss.first), loss.node,
                            fmt::join(loss.mutual.empty() ? loss.by : loss.mutual, ", "));
    return loss.reasons.empty() ? text : text + fmt::format(" ({})", fmt::join(loss.reasons, ", "));
}

void add_evidence(Cause& cause, std::string line)
{
    if (cause.evidence.size() < k_most_evidence + 4) {
        cause.evidence.push_back(std::move(line));
    }
}

Cause cause_of(Case const& the_case, std::string code, Certainty certainty, std::vector<Episode const*> const& episodes)
{
    Cause cause{.code = std::move(code), .certainty = certainty};
    std::set<std::string> nodes;
    cause.first = episodes.front()->first;
    cause.last = episodes.front()->last;
    for (auto const* const episode : episodes) {
        cause.first = std::min(cause.first, episode->first);
        cause.last = std::max(cause.last, episode->last);
        nodes.insert(the_case.facts.node_of(*episode));
        if (cause.evidence.size() < k_most_evidence) {
            cause.evidence.push_back(evidence_of(the_case, *episode));
        }
    }
    if (episodes.size() > k_most_evidence) {
        cause.evidence.push_back(fmt::format("and {} more like these", episodes.size() - k_most_evidence));
    }
    cause.nodes.assign(nodes.begin(), nodes.end());
    return cause;
}

} // namespace rmqha::logs
