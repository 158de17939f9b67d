#include "cmd/bench/result_page.hpp"

#include "cmd/bench/latency_table.hpp"

#include "base/units.hpp"
#include "bench/figures.hpp"
#include "output/table.hpp"

#include <fmt/format.h>

#include <cmath>
#include <utility>

namespace rmqha::cmd {
namespace {

using base::format_count;
using bench::format_latency;
using output::Align;

std::string per_second(double value)
{
    return bench::format_figure({value, bench::Unit::rate});
}

std::string messages_table(bench::Result const& result, output::Layout layout)
{
    output::Table table(
        {{"", Align::left}, {"MESSAGES", Align::right}, {"PER SECOND", Align::right}, {"MB/S", Align::right}});
    auto const seconds = std::chrono::duration<double>(result.duration).count();
    auto const megabytes = [seconds](std::uint64_t bytes) {
        return fmt::format("{:.1f}", seconds > 0 ? static_cast<double>(bytes) / 1e6 / seconds : 0);
    };
    auto const& totals = result.totals;
    table.add({"published", format_count(totals.published), per_second(result.publish_rate()),
               megabytes(totals.published_bytes)});
    table.add({"confirmed", format_count(totals.confirmed), per_second(result.confirm_rate())});
    table.add({"consumed", format_count(totals.consumed), per_second(result.consume_rate()),
               megabytes(totals.consumed_bytes)});
    return table.render(layout);
}

} // namespace

std::vector<std::string> bench_remarks(bench::Result const& result)
{
    std::vector<std::string> remarks;
    auto const& totals = result.totals;
    if (result.knee) {
        remarks.push_back(*result.knee > 0
                              ? fmt::format("the cluster kept up with rates up to {}", per_second(*result.knee))
                              : "the cluster fell behind from the start");
    }
    if (result.overall != totals) {
        remarks.push_back(fmt::format("including warm-up and wind-down: {} published, {} confirmed, {} consumed",
                                      format_count(result.overall.published), format_count(result.overall.confirmed),
                                      format_count(result.overall.consumed)));
    }
    if (totals.nacked + totals.returned > 0) {
        remarks.push_back(fmt::format("{} refused by the broker, {} returned as unroutable",
                                      format_count(totals.nacked), format_count(totals.returned)));
    }
    if (result.account) {
        auto const& account = *result.account;
        remarks.push_back(fmt::format("{} lost, {} duplicated, {} out of order", format_count(account.lost),
                                      format_count(account.duplicated), format_count(account.reordered)));
        if (account.in_doubt + account.left > 0) {
            remarks.push_back(fmt::format("{} in doubt after a connection was lost, {} left in the queues",
                                          format_count(account.in_doubt), format_count(account.left)));
        }
        if (account.held > 0) {
            remarks.push_back(fmt::format("{} of those left are still unacknowledged: a consumer holds them",
                                          format_count(account.held)));
        }
        if (account.unreachable > 0) {
            remarks.push_back(fmt::format("{} confirmed messages in queues that could not be counted at the end",
                                          format_count(account.unreachable)));
        }
    }
    constexpr int k_telling = 20; // of a latency's parts: a smaller one changes nothing
    if (k_telling * result.clock_error > result.consume_latency.percentile(0.5) && !result.consume_latency.empty()) {
        remarks.push_back(fmt::format("end-to-end latency is accurate only to {}, because the agents' clocks differ",
                                      format_latency(result.clock_error)));
    }
    if (result.reconnects > 0) {
        remarks.push_back(fmt::format("reconnects: {}", result.reconnects));
    }
    if (result.reconnects > 0 || !result.outages.empty()) {
        for (auto const& [what, gap] :
             {std::pair{"confirm", result.longest_publish_gap}, std::pair{"delivery", result.longest_consume_gap}}) {
            if (gap > base::Duration::zero()) {
                remarks.push_back(fmt::format("longest time without a {}: {}", what, format_latency(gap)));
            }
        }
    }
    auto const cores = bench::figure_of(result, "cores");
    auto const cost = bench::figure_of(result, "cpu_per_million");
    if (cores && cost) {
        remarks.push_back(
            fmt::format("the client used {} CPU cores: {} of CPU time per million messages published or consumed",
                        format_figure(*cores), format_figure(*cost)));
    }
    if (!result.limit_reason.empty()) {
        remarks.push_back(fmt::format("limited by the {}: {}",
                                      result.limit == bench::Limit::blocked ? "broker alarm" : to_string(result.limit),
                                      result.limit_reason));
    }
    return remarks;
}

std::string bench_page(bench::Result const& result, output::Layout layout)
{
    LatencyTable const latencies{.heading = "LATENCY",
                                 .shares = {0.5, 0.9, 0.99, 0.999, 0.9999},
                                 .rows = {{"until confirmed", result.confirm_latency},
                                          {"until consumed", result.consume_latency},
                                          {"behind schedule", result.schedule_delay}}};
    auto text = messages_table(result, layout) + latencies.render(layout);
    auto const remarks = bench_remarks(result);
    text += remarks.empty() ? "" : "\n";
    for (auto const& remark : remarks) {
        text += remark + "\n";
    }
    if (!result.stopped_by.empty()) {
        text +=
            fmt::format("ran for {} and ended because {}\n", base::format_duration(result.duration), result.stopped_by);
    }
    return text;
}

} // namespace rmqha::cmd
