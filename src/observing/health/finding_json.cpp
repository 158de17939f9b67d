#include "health/finding_json.hpp"

#include "base/units.hpp"
#include "health/score.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::health {
namespace {

using Json = nlohmann::ordered_json;

} // namespace

void add_object_parts(Json& json, Object const& object)
{
    auto const add = [&](char const* key, std::string const& part) {
        if (!part.empty()) {
            json[key] = part;
        }
    };
    add("vhost", object.vhost());
    add("queue", object.queue());
    add("node", object.node());
}

Json gone_json(GoneProblem const& gone)
{
    Json json{{"code", gone.code},
              {"severity", to_string(gone.severity)},
              {"object", gone.object.text()},
              {"since", base::format_time(gone.since)}};
    add_object_parts(json, gone.object);
    return json;
}

Json finding_json(Finding const& finding)
{
    Json json{{"code", finding.code},
              {"severity", to_string(finding.severity)},
              {"object", finding.object.text()},
              {"evidence", finding.evidence},
              {"remedy", finding.remedy},
              {"cause", finding.cause},
              {"points", 0}};
    if (finding.severity >= Severity::warning) {
        json["points"] = codes::points_of(finding.code);
    }
    if (finding.severity == Severity::unknown) { // `monitor diff` reads them
        json["also"] = finding.also;
        json["partial"] = finding.partial;
        json["nodes"] = finding.nodes;
    }
    if (!finding.covers.empty()) {
        json["covers"] = finding.covers;
    }
    if (finding.backlog) {
        json["role"] = to_string(finding.backlog->role);
        json["trend"] = to_string(finding.backlog->trend);
    }
    if (finding.value) {
        json["value"] = *finding.value;
        json["limit"] = finding.limit ? Json(*finding.limit) : Json(nullptr);
        json["unit"] = finding.unit;
    }
    add_object_parts(json, finding.object);
    return json;
}

} // namespace rmqha::health
