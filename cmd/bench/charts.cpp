#include "cmd/bench/charts.hpp"

#include "cmd/cli/embedded.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "output/html.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using base::in_ms;
using bench::Candidate;
using bench::Histogram;
using bench::Interval;
using bench::Result;
using Json = nlohmann::ordered_json;

constexpr std::size_t k_most_points = 600; // of a line: as many as there is room for

double in_seconds(base::Duration duration)
{
    return std::chrono::duration<double>(duration).count();
}

/// As cmd/bench/charts.js takes it.
class Chart {
public:
    enum class Kind { rates, latencies, percentiles };

    Chart(Kind kind, std::string title) : m_kind(kind), m_title(std::move(title)) {}

    /// A point for each interval, or the highest of some where there are too many. Latencies have a hole where nothing
    /// was measured.
    template <typename Of>
    void add(std::string const& name, Result const& result, Of const& of)
    {
        auto const step = result.intervals.size() / k_most_points + 1;
        Json points = Json::array();
        for (std::size_t i = 0; i < result.intervals.size(); i += step) {
            double highest = 0;
            for (auto j = i; j < std::min(i + step, result.intervals.size()); ++j) {
                highest = std::max(highest, of(result.intervals[j]));
            }
            bool const hole = highest <= 0 && m_kind == Kind::latencies;
            points.push_back({in_seconds(result.intervals[i].at), hole ? Json(nullptr) : Json(highest)});
        }
        m_series.push_back({{"name", name}, {"points", std::move(points)}});
    }

    /// From the lowest to the percentile above which there is one alone.
    void add(std::string const& name, Histogram const& histogram)
    {
        Json points = Json::array();
        auto const all = static_cast<double>(histogram.count());
        for (double place = 1; place <= all; place *= 1.25) {
            points.push_back({place, in_ms(histogram.percentile(1 - 1 / place))});
        }
        m_series.push_back({{"name", name}, {"points", std::move(points)}});
    }

    bool empty() const { return m_series.empty(); }
    std::string const& title() const { return m_title; }
    Json json(std::string const& id) const
    {
        return {{"id", id},
                {"kind", m_kind == Kind::percentiles ? "percentiles" : "time"},
                {"unit", m_kind == Kind::rates ? "/s" : "ms"},
                {"series", m_series}};
    }

private:
    Kind m_kind;
    std::string m_title;
    Json m_series = Json::array();
};

/// Messages a second in an interval, of one count of them.
auto rate_of(std::uint64_t bench::Counts::*count)
{
    return [count](Interval const& interval) {
        auto const seconds = in_seconds(interval.length);
        return seconds > 0 ? static_cast<double>(interval.counts.*count) / seconds : 0;
    };
}

auto latency_of(bench::Latency Interval::*latency, base::Duration bench::Latency::*which)
{
    return [=](Interval const& interval) { return in_ms(interval.*latency.*which); };
}

std::vector<Chart> charts_of(Result const& result)
{
    using bench::Latency;
    Chart rates(Chart::Kind::rates, "Messages per second");
    auto const add_rate = [&](char const* name, std::uint64_t bench::Counts::*count) {
        if (result.totals.*count > 0) {
            rates.add(name, result, rate_of(count));
        }
    };
    add_rate("published", &bench::Counts::published);
    add_rate("confirmed", &bench::Counts::confirmed);
    add_rate("consumed", &bench::Counts::consumed);
    std::vector<Chart> charts{std::move(rates)};
    Chart percentiles(Chart::Kind::percentiles, "Latency by percentile");
    auto const add_latency = [&](std::string const& name, Latency Interval::*latency, Histogram const& histogram) {
        if (!histogram.empty()) {
            auto& chart = charts.emplace_back(Chart::Kind::latencies, "Latency " + name);
            chart.add("median", result, latency_of(latency, &Latency::p50));
            chart.add("p99", result, latency_of(latency, &Latency::p99));
            chart.add("longest", result, latency_of(latency, &Latency::max));
            percentiles.add(name, histogram);
        }
    };
    add_latency("until confirmed", &Interval::confirm, result.confirm_latency);
    add_latency("until consumed", &Interval::consume, result.consume_latency);
    charts.push_back(std::move(percentiles));
    return charts;
}

std::vector<Chart> charts_of(std::vector<Candidate> const& candidates)
{
    Chart rates(Chart::Kind::rates, "Messages per second");
    Chart latencies(Chart::Kind::latencies, "99th percentile latency");
    Chart percentiles(Chart::Kind::percentiles, "Latency by percentile");
    for (auto const& candidate : candidates) {
        auto const& round = median_round(candidate);
        auto const& totals = round.totals;
        rates.add(candidate.name, round,
                  rate_of(totals.confirmed > 0   ? &bench::Counts::confirmed
                          : totals.published > 0 ? &bench::Counts::published
                                                 : &bench::Counts::consumed));
        bool const consumed = !round.consume_latency.empty();
        latencies.add(candidate.name, round,
                      latency_of(consumed ? &Interval::consume : &Interval::confirm, &bench::Latency::p99));
        percentiles.add(candidate.name, consumed ? round.consume_latency : round.confirm_latency);
    }
    return {std::move(rates), std::move(latencies), std::move(percentiles)};
}

} // namespace

std::string bench_charts_html(std::vector<Candidate> const& candidates)
{
    if (chart_library().empty()) {
        return "<p>There are no charts, because this rmqha was built without Chart.js.</p>\n";
    }
    bool const single = candidates.size() == 1 && candidates.front().rounds.size() == 1;
    std::string html = "<div class=\"charts\">\n";
    Json data = Json::array();
    for (auto const& chart : single ? charts_of(candidates.front().rounds.front()) : charts_of(candidates)) {
        if (!chart.empty()) {
            auto const id = fmt::format("chart-{}", data.size() + 1);
            html +=
                fmt::format("<figure><figcaption>{0}</figcaption><div class=\"chart\"><canvas id=\"{1}\" role=\"img\" "
                            "aria-label=\"{0}; see the tables for the values\"></canvas></div></figure>\n",
                            output::escaped_html(chart.title()), id);
            data.push_back(chart.json(id));
        }
    }
    auto text = base::json_text(data);
    for (auto at = text.find('<'); at != std::string::npos; at = text.find('<', at)) {
        text.replace(at, 1, "\\u003c"); // a name must not end the script
    }
    return fmt::format("{}</div>\n<script id=\"data\" type=\"application/json\">{}</script>\n<script>{}</script>\n"
                       "<script>{}</script>\n",
                       html, text, chart_library(), chart_script());
}

} // namespace rmqha::cmd
