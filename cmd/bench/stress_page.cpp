#include "cmd/bench/stress_page.hpp"

#include "cmd/bench/result_page.hpp"
#include "cmd/page/losses.hpp"

#include "base/units.hpp"
#include "bench/result_json.hpp"
#include "output/table.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using output::Align;

std::string growth_table(std::vector<bench::Usage> const& usages, output::Layout layout)
{
    output::Table table({{"", Align::left, true},
                         {"", Align::left},
                         {"START", Align::right},
                         {"END", Align::right},
                         {"GROWTH", Align::right},
                         {"PEAK", Align::right}});
    for (auto const& usage : usages) {
        auto const growth = bench::growth_of(usage.samples);
        auto const amount = [&](std::uint64_t of) {
            return usage.what == "memory" ? base::format_size(of) : base::format_count(of);
        };
        table.add({usage.who, usage.what, amount(growth.early), amount(growth.late),
                   fmt::format("{:+.0f}%", 100 * growth.share()), amount(growth.most)});
    }
    return table.empty() ? "" : "\n" + table.render(layout);
}

std::string faults_table(std::vector<drill::FaultRecord> const& faults, output::Layout layout)
{
    output::Table table(
        {{"FAULT"}, {"TIMES", Align::right}, {"RECOVERED IN", Align::right}, {"LONGEST", Align::right}});
    for (auto const kind : drill::node_faults()) {
        std::vector<base::Duration> times;
        for (auto const& fault : faults) {
            if (fault.kind == kind) {
                times.push_back(fault.whole_after);
            }
        }
        if (!times.empty()) {
            std::ranges::sort(times);
            table.add({std::string(to_string(kind)), base::format_count(times.size()),
                       base::format_duration(times[times.size() / 2]), base::format_duration(times.back())});
        }
    }
    return table.empty() ? "" : "\n" + table.render(layout);
}

} // namespace

std::string stress_page(StressReport const& report, output::Layout layout)
{
    return bench_page(report.result, layout) + growth_table(report.usages, layout) +
           faults_table(report.faults, layout) + (report.losses.empty() ? "" : "\n") +
           bystander_losses_page(report.losses, layout);
}

nlohmann::ordered_json stress_json(StressReport const& report)
{
    auto json = bench::result_json(report.result);
    auto& usages = json["usage"] = nlohmann::ordered_json::array();
    for (auto const& usage : report.usages) {
        auto const growth = bench::growth_of(usage.samples);
        usages.push_back({{"of", usage.who},
                          {"what", usage.what == "memory" ? "memory_bytes" : usage.what},
                          {"early", growth.early},
                          {"late", growth.late},
                          {"most", growth.most},
                          {"samples", usage.samples}});
    }
    auto& faults = json["faults"] = nlohmann::ordered_json::array();
    for (auto const& fault : report.faults) {
        faults.push_back({{"fault", to_string(fault.kind)},
                          {"node", fault.node},
                          {"at", base::format_time(fault.at)},
                          {"whole_after_ms", base::in_ms(fault.whole_after)}});
    }
    json["losses"] = bystander_losses_json(report.losses);
    return json;
}

} // namespace rmqha::cmd
