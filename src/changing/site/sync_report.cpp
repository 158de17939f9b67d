#include "site/sync_report.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "management/fields.hpp"
#include "site/names.hpp"
#include "site/site.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::site {

std::optional<SyncReport> read_sync_report(Site& standby, std::uint64_t epoch)
{
    auto const json = base::parsed_json<nlohmann::json>(standby.parameter(k_sync_parameter).value_or("{}"));
    auto const time = base::parse_time(management::text(json, "time"));
    auto const pending = management::texts(json, "pending");
    if (!time || !pending || management::number(json, "epoch") != epoch) {
        return std::nullopt;
    }
    return SyncReport{epoch, *time, *pending};
}

void write_sync_report(Site& standby, SyncReport const& report)
{
    standby.set_parameter(k_sync_parameter, base::json_text(nlohmann::json{{"epoch", report.epoch},
                                                                           {"time", base::format_time(report.time)},
                                                                           {"pending", report.pending}}));
}

} // namespace rmqha::site
