#include "audit/baseline.hpp"

#include "base/units.hpp"
#include "base/utf8.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::audit {

std::size_t remove_known(std::vector<Finding>& findings, health::Baseline const& baseline)
{
    std::size_t known = 0;
    for (auto& finding : findings) {
        auto const entry = baseline.audit.find(finding.code);
        if (finding.severity != Severity::warning || entry == baseline.audit.end()) {
            continue;
        }
        auto const& accepted = entry->second.objects;
        auto const count = !accepted ? finding.count : std::erase_if(finding.objects, [&](std::string const& one) {
            return accepted->contains(base::valid_utf8(one));
        });
        known += count;
        finding.count -= std::min(finding.count, count);
    }
    std::erase_if(findings, [](Finding const& one) { return one.count == 0; });
    return known;
}

health::BaselineUpdate updated_baseline(health::Baseline const& old, Facts const& facts,
                                        std::vector<Rule> const& chosen, std::set<std::string> const& only_vhosts)
{
    std::map<std::string, std::set<std::string>> warned;
    std::set<std::string> unchecked;
    std::set<std::string> critical;
    auto const gather = [&](std::vector<Finding> const& findings) {
        for (auto const& finding : findings) {
            if (finding.severity == Severity::warning) {
                auto& objects = warned[finding.code];
                std::ranges::transform(finding.objects, std::inserter(objects, objects.end()),
                                       [](std::string const& one) { return base::valid_utf8(one); });
            }
        }
    };
    for (auto const& finding : findings_of(facts, chosen, gather)) {
        if (finding.severity != Severity::warning) {
            (finding.severity == Severity::critical ? critical : unchecked).insert(finding.code);
        }
    }
    auto const is_checked = [&](std::string const& object) {
        return only_vhosts.empty() || std::ranges::any_of(only_vhosts, [&](std::string const& vhost) {
                   return object.ends_with(fmt::format(R"(vhost "{}")", vhost));
               });
    };
    health::BaselineUpdate update{.baseline = old};
    auto& entries = update.baseline.audit;
    std::vector<std::string> accepted;
    for (auto const& rule : chosen) {
        auto& entry =
            entries.try_emplace(rule.code, health::KnownRisk{.objects = std::set<std::string>{}}).first->second;
        auto const& objects = warned[rule.code];
        if (entry.objects) {
            std::erase_if(*entry.objects,
                          [&](std::string const& one) { return !unchecked.contains(rule.code) && is_checked(one); });
            entry.objects->insert(objects.begin(), objects.end());
        }
        if (!objects.empty()) {
            accepted.push_back(fmt::format("{} of {}", rule.code, base::counted(objects.size(), "object")));
        }
    }
    std::erase_if(entries, [](auto const& one) { return one.second.objects && one.second.objects->empty(); });
    update.notes = {accepted.empty() ? "no warning to accept" : fmt::format("accepted {}", fmt::join(accepted, ", "))};
    if (!critical.empty()) {
        update.notes.push_back(fmt::format("not accepted, because they are critical: {}", fmt::join(critical, ", ")));
    }
    return update;
}

} // namespace rmqha::audit
