#include "cmd/failover/drill_page.hpp"
#include "cmd/page/losses.hpp"

#include "base/units.hpp"
#include "output/html.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace rmqha::cmd {
namespace {

using output::escaped_html;
using output::html_row;

constexpr double k_width = 1000; // of a timeline, in the units of its own
constexpr double k_lane = 68;    // height of a publisher's part: its name, its rate, its silences
constexpr double k_top = 24;

constexpr char const* k_style =
    R"(:root { --rate: #3b78c2; --silent: #d9534fb0; --broken: #f0ad4e40; --mending: #5bc0de30; }
@media (prefers-color-scheme: dark) { :root { --rate: #6ea8ea; } }
svg { width: 100%; min-width: 640px; height: auto; } svg text { fill: var(--faint); font-size: 12px; }
.key span { display: inline-block; width: .9em; height: .9em; vertical-align: -1px; margin: 0 .3em 0 1em; }
)";

/// Where moments lie on a timeline: from the first sample to the last.
class Axis {
public:
    explicit Axis(drill::RoundResult const& round) : m_origin(round.phases.broken)
    {
        auto from = round.phases.broken;
        auto to = round.phases.whole;
        for (auto const& trace : round.publishers) {
            if (!trace.samples.empty()) {
                from = std::min(from, trace.samples.front().at);
                to = std::max(to, trace.samples.back().at);
            }
        }
        m_from = seconds(from);
        m_to = std::max(seconds(to), m_from + 1);
    }

    double seconds(base::TimePoint at) const { return std::chrono::duration<double>(at - m_origin).count(); }
    double x(double second) const { return std::clamp((second - m_from) / (m_to - m_from), 0.0, 1.0) * k_width; }
    double x(base::TimePoint at) const { return x(seconds(at)); }
    double from() const { return m_from; }
    double to() const { return m_to; }
    /// Seconds between marks: some ten of them.
    double step() const
    {
        double const about = (m_to - m_from) / 10;
        for (double const step : {0.5, 1.0, 2.0, 5.0, 10.0, 20.0, 30.0, 60.0, 120.0, 300.0}) {
            if (step >= about) {
                return step;
            }
        }
        return 600;
    }

private:
    base::TimePoint m_origin;
    double m_from = 0;
    double m_to = 0;
};

std::string band(Axis const& axis, base::TimePoint from, base::TimePoint to, double y, double height, char const* color,
                 std::string const& title)
{
    return fmt::format(
        R"~(<rect x="{:.1f}" y="{:.1f}" width="{:.1f}" height="{:.1f}" fill="var(--{})"><title>{}</title></rect>)~",
        axis.x(from), y, std::max(axis.x(to) - axis.x(from), 1.0), height, color, escaped_html(title));
}

/// Messages confirmed per second, as an area; `most` of them reach to the top.
std::string rate_area(Axis const& axis, drill::Trace const& trace, double y, double most)
{
    std::string points;
    for (std::size_t i = 1; i < trace.samples.size(); ++i) {
        auto const& before = trace.samples[i - 1];
        auto const& now = trace.samples[i];
        double const took = axis.seconds(now.at) - axis.seconds(before.at);
        double const rate = took <= 0 ? 0 : static_cast<double>(now.confirmed - before.confirmed) / took;
        double const top = y + k_lane - 8 - std::min(rate / most, 1.0) * (k_lane - 24);
        points += fmt::format("{:.1f},{:.1f} {:.1f},{:.1f} ", axis.x(before.at), top, axis.x(now.at), top);
    }
    if (points.empty()) {
        return {};
    }
    double const bottom = y + k_lane - 8;
    return fmt::format(
        R"~(<polygon fill="var(--rate)" fill-opacity=".35" stroke="var(--rate)" points="{:.1f},{:.1f} {}{:.1f},{:.1f}"/>)~",
        axis.x(trace.samples.front().at), bottom, points, axis.x(trace.samples.back().at), bottom);
}

double highest_rate(Axis const& axis, drill::RoundResult const& round)
{
    double highest = 1;
    for (auto const& trace : round.publishers) {
        if (trace.samples.size() > 1) {
            // What goes out in a burst after an outage would flatten all the rest.
            auto const span = axis.seconds(trace.samples.back().at) - axis.seconds(trace.samples.front().at);
            highest = std::max(highest, 2 * static_cast<double>(trace.samples.back().confirmed) / std::max(span, 0.1));
        }
    }
    return highest;
}

std::string timeline(drill::RoundResult const& round)
{
    Axis const axis(round);
    double const height = k_top + k_lane * static_cast<double>(round.publishers.size()) + 20;
    auto svg = fmt::format(R"~(<div class="scroll"><svg viewBox="0 0 {} {}" role="img" aria-label="timeline">)~",
                           k_width, height);
    svg += band(axis, round.phases.broken, round.phases.mending, k_top - 6, height - k_top - 12, "broken", "broken");
    svg += band(axis, round.phases.mending, round.phases.whole, k_top - 6, height - k_top - 12, "mending", "mended");
    for (double at = std::ceil(axis.from() / axis.step()) * axis.step(); at <= axis.to(); at += axis.step()) {
        svg += fmt::format(
            R"~(<line x1="{0:.1f}" x2="{0:.1f}" y1="{1}" y2="{2}" stroke="var(--line)"/><text x="{0:.1f}" y="{3}" text-anchor="middle">{4:g} s</text>)~",
            axis.x(at), k_top - 6, height - 18, height - 4, at + 0.0); // no "-0"
    }
    double const most = highest_rate(axis, round);
    double y = k_top;
    for (auto const& trace : round.publishers) {
        svg += rate_area(axis, trace, y, most);
        for (auto const& silence : trace.silences) {
            svg += band(axis, silence.began, silence.ended, y + k_lane - 8, 5, "silent",
                        "silent for " + base::format_duration(silence.ended - silence.began));
        }
        for (auto const& change : trace.changes) {
            svg += fmt::format(
                R"~(<circle cx="{:.1f}" cy="{:.1f}" r="4" fill="var(--{})"><title>{}</title></circle>)~",
                axis.x(change.at), y + k_lane - 5.5, change.lost ? "bad" : "good",
                escaped_html(fmt::format("{} {}: {}", change.lost ? "lost" : "connected to", change.node, change.why)));
        }
        svg += fmt::format(R"~(<text x="4" y="{:.1f}">{}</text>)~", y + 9, escaped_html("publisher at " + trace.home));
        y += k_lane;
    }
    return svg + "</svg></div>\n";
}

std::string cell_or_dash(std::optional<base::Duration> const& duration)
{
    return duration ? base::format_duration(*duration) : "–";
}

std::string publishers(DrillReport const& report, drill::RoundResult const& round)
{
    auto text = "<div class=\"scroll\"><table>" +
                html_row("th", {"publisher at", "detected", "back", "downtime", "in repair", "confirmed", "resent",
                                "failed", "lost", "duplicates", "out of order"});
    for (std::size_t i = 0; i < round.publishers.size(); ++i) {
        auto const& trace = round.publishers[i];
        auto const& outage = round.outages[i];
        auto const& account = round.account.publishers[i];
        text +=
            html_row("td", {trace.home, cell_or_dash(outage.detected), cell_or_dash(report.by_confirms(outage.back)),
                            cell_or_dash(report.by_confirms(outage.downtime)), cell_or_dash(report.by_confirms(outage.mending)),
                            base::format_count(trace.ledger.confirmed + trace.ledger.unconfirmed),
                            base::format_count(trace.ledger.resent), base::format_count(trace.ledger.failed()),
                            base::format_count(account.lost), base::format_count(account.duplicates),
                            base::format_count(account.reordered)});
    }
    return text + "</table></div>\n";
}

} // namespace

std::string drill_html(DrillReport const& report)
{
    auto const totals = drill::totals_of(report.rounds);
    auto html = output::html_head("Failover drill", k_style);
    html += fmt::format("<h1>Failover drill: {}</h1>\n<p class=\"faint\">{} queue, {}; {} rounds</p>\n",
                        escaped_html(report.cluster), escaped_html(report.queue_type),
                        report.confirms ? "with confirms" : "without confirms", report.rounds.size());
    for (auto const& broken : report.broken_limits) {
        html += fmt::format("<p class=\"bad\">failed: {}</p>\n", escaped_html(broken));
    }
    html += report.doubt.empty() ? "" : fmt::format("<p class=\"bad\">not known: {}</p>\n", escaped_html(report.doubt));
    html += report.passed() ? "<p class=\"good\">passed</p>\n" : "";
    for (auto const& loss : report.losses) {
        html += fmt::format("<p class=\"bad\">{}</p>\n", escaped_html(bystander_loss_text(loss)));
    }
    html += fmt::format("<p>{} {}, {} lost, {} duplicated, {} out of order; longest downtime {}.</p>\n",
                        base::format_count(totals.confirmed), report.confirms ? "confirmed" : "sent",
                        base::format_count(totals.lost), base::format_count(totals.duplicates),
                        base::format_count(totals.reordered), cell_or_dash(report.by_confirms(totals.downtime)));
    html += "<p class=\"key faint\">Confirms per second over time since the fault.<span "
            "style=\"background:var(--broken)\"></span>broken<span style=\"background:var(--mending)\"></span>in "
            "repair<span style=\"background:var(--silent)\"></span>no confirms<span "
            "style=\"background:var(--bad)\"></span>connection lost<span "
            "style=\"background:var(--good)\"></span>connected</p>\n";
    std::size_t number = 0;
    for (auto const& round : report.rounds) {
        html +=
            fmt::format("<h2>Round {}: {} of {}</h2>\n", ++number, to_string(round.fault), escaped_html(round.node));
        html += fmt::format(
            "<p>Downtime {}, of which {} caused by the broker; new leader after {}; {} lost, {} duplicated.</p>\n",
            cell_or_dash(report.by_confirms(drill::longest_downtime(round.outages))),
            cell_or_dash(report.by_confirms(drill::broker_downtime(round.outages))), cell_or_dash(round.leader_moved),
            base::format_count(round.account.lost), base::format_count(drill::duplicates_of(round.account)));
        html += timeline(round) + publishers(report, round);
    }
    return html.append(output::k_html_end);
}

} // namespace rmqha::cmd
