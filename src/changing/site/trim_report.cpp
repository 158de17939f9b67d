#include "site/trim_report.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "site/site.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::site {

// NOLINTBEGIN(misc-use-internal-linkage): nlohmann finds them by the namespace of the type
void to_json(nlohmann::json& json, MessageTraits const& traits)
{
    json = {
        {"user_id", traits.has_user_id}, {"amqp10", traits.has_amqp10_marks}, {"ttl_ms", traits.longest_ttl.count()}};
}

void from_json(nlohmann::json const& json, MessageTraits& traits)
{
    traits = {json.at("user_id"), json.at("amqp10"), base::milliseconds(json.at("ttl_ms").get<std::int64_t>())};
}
// NOLINTEND(misc-use-internal-linkage)

std::optional<TrimReport> read_trim_report(Site& standby, std::uint64_t epoch)
{
    auto const text = standby.parameter(k_report_parameter);
    try {
        auto const json = base::required_json<nlohmann::json>(text.value_or("{}"));
        TrimReport report;
        json.at("process").get_to(report.process);
        json.at("epoch").get_to(report.epoch);
        json.at("buffered").get_to(report.buffered);
        json.at("uncovered").get_to(report.uncovered);
        json.at("backlog").get_to(report.backlog);
        json.at("complete").get_to(report.is_complete);
        json.at("obstacles").get_to(report.obstacles);
        report.uncopied = json.value("uncopied", report.uncopied);
        report.failure = json.value("failure", "");
        report.traits = json.value("traits", report.traits);
        report.unbound = json.value("unbound", report.unbound);
        auto const time = base::parse_time(json.at("time").get<std::string>());
        if (!time || report.epoch != epoch) {
            return std::nullopt;
        }
        report.time = *time;
        return report;
    } catch (nlohmann::json::exception const&) {
        return std::nullopt;
    }
}

void write_trim_report(Site& standby, TrimReport const& report)
{
    auto const key_json = [](QueueKey const& key) { return nlohmann::json::array({key.first, key.second}); };
    auto const pairs = [&](auto const& map) {
        auto list = nlohmann::json::array();
        for (auto const& [key, value] : map) {
            list.push_back(nlohmann::json::array({key_json(key), value}));
        }
        return list;
    };
    standby.set_parameter(k_report_parameter, base::json_text(nlohmann::json{{"process", report.process},
                                                                             {"epoch", report.epoch},
                                                                             {"time", base::format_time(report.time)},
                                                                             {"buffered", report.buffered},
                                                                             {"uncovered", report.uncovered},
                                                                             {"backlog", report.backlog},
                                                                             {"complete", report.is_complete},
                                                                             {"failure", report.failure},
                                                                             {"obstacles", pairs(report.obstacles)},
                                                                             {"uncopied", pairs(report.uncopied)},
                                                                             {"traits", pairs(report.traits)}}));
}

} // namespace rmqha::site
