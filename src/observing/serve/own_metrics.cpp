#include "serve/own_metrics.hpp"

#include "base/version.hpp"
#include "health/exposition.hpp"

namespace rmqha::serve {

std::string own_metrics(Collected const& collected, std::string const& cluster, Moment const& moment)
{
    health::Exposition out(cluster);
    out.family("build_info", "gauge", "Version of this rmqha.");
    out.sample(1, {{"version", std::string(base::version())}});
    out.family("scrapes_total", "counter", "Scrapes answered, including this one.");
    out.sample(moment.scrapes);
    out.family("collections_total", "counter", "Collections from the cluster, however many scrapes there were.");
    out.sample(collected.collections);
    out.family("collections_failed_total", "counter", "Collections that reached no node.");
    out.sample(collected.failures);
    if (collected.latest) {
        out.family("snapshot_stale", "gauge",
                   "Whether node and queue metrics are from an earlier collection, because no node reports them now.");
        out.sample(collected.stale() ? 1 : 0);
    }
    if (collected.told_at) {
        out.family("snapshot_age_seconds", "gauge", "Age of the metrics in seconds.");
        out.sample(fmt::format("{:.3f}", health::in_seconds(moment.now - *collected.told_at)));
    }
    return out.take();
}

} // namespace rmqha::serve
