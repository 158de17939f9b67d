#include "cmd/failover/diagnose_page.hpp"

#include "base/units.hpp"
#include "output/json.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::cmd {
namespace {

using Json = nlohmann::ordered_json;
using logs::Episode;

Json optional_time(std::optional<logs::Time> const& time)
{
    return time ? Json(base::format_time(*time)) : Json(nullptr);
}

Json log_json(logs::LogReport const& log)
{
    return {{"path", log.path},
            {"node", log.node},
            {"bytes", log.bytes},
            {"lines", log.lines},
            {"first", optional_time(log.first)},
            {"last", optional_time(log.last)},
            {"problem", log.problem ? Json(log.problem->reason) : Json(nullptr)}};
}

Json episode_json(logs::Diagnosis const& diagnosis, Episode const& episode)
{
    auto const text = [](std::string const& value) { return value.empty() ? Json(nullptr) : Json(value); };
    auto const& traits = traits_of(episode.kind);
    return {{"first", base::format_time(episode.first)},
            {"last", base::format_time(episode.last)},
            {"times", episode.times},
            {"node", diagnosis.nodes.at(episode.node)},
            {"event", traits.code},
            {"severity", to_string(traits.severity)},
            {"subject", text(episode.subject)},
            {"objects", episode.objects},
            {"more_objects", episode.more_objects},
            {"detail", text(episode.detail)},
            {"text", event_text(episode, episode.objects.size())}};
}

Json cause_json(logs::Cause const& cause)
{
    return {{"code", cause.code},
            {"certainty", to_string(cause.certainty)},
            {"first", base::format_time(cause.first)},
            {"last", base::format_time(cause.last)},
            {"nodes", cause.nodes},
            {"summary", cause.summary},
            {"evidence", cause.evidence},
            {"remedy", cause.remedy}};
}

Json repeats_json(logs::Diagnosis const& diagnosis, std::vector<logs::Repeat> const& repeats)
{
    auto const text = [](std::string const& value) { return value.empty() ? Json(nullptr) : Json(value); };
    auto list = Json::array();
    for (auto const& repeat : repeats) {
        auto nodes = Json::array();
        for (auto const node : repeat.nodes) {
            nodes.push_back(diagnosis.nodes.at(node));
        }
        auto clients = Json::array();
        for (auto const& [client, times] : repeat.clients) {
            clients.push_back({{"user", text(client.first)}, {"host", text(client.second)}, {"times", times}});
        }
        list.push_back({{"text", repeat.text}, {"times", repeat.times}, {"first", base::format_time(repeat.first)},
                        {"last", base::format_time(repeat.last)}, {"nodes", nodes}, {"clients", clients}});
    }
    return list;
}

} // namespace

std::string diagnose_json(logs::Diagnosis const& diagnosis, std::size_t rows)
{
    Json logs = Json::array();
    for (auto const& log : diagnosis.logs) {
        logs.push_back(log_json(log));
    }
    Json causes = Json::array();
    for (auto const& cause : diagnosis.causes) {
        causes.push_back(cause_json(cause));
    }
    Json timeline = Json::array();
    auto const shown = latest_rows(diagnosis, rows);
    for (auto const& episode : shown) {
        timeline.push_back(episode_json(diagnosis, episode));
    }
    return output::to_text(output::document({{"incident", diagnosis.incident()},
                                             {"complete", diagnosis.is_complete()},
                                             {"logs", logs},
                                             {"causes", causes},
                                             {"refusals", repeats_json(diagnosis, diagnosis.refusals)},
                                             {"other_errors", repeats_json(diagnosis, diagnosis.errors)},
                                             {"like_events_within_s", diagnosis.gap.count()},
                                             {"earlier_rows", diagnosis.timeline.size() - shown.size()},
                                             {"timeline", timeline}}));
}

std::string diagnose_ndjson(logs::Diagnosis const& diagnosis, std::size_t rows)
{
    std::string text;
    for (auto const& episode : latest_rows(diagnosis, rows)) {
        Json line{{"type", "event"}};
        line.update(episode_json(diagnosis, episode));
        text += output::to_text(line, false);
    }
    for (auto const& error : repeats_json(diagnosis, diagnosis.errors)) {
        Json line{{"type", "error"}};
        line.update(error);
        text += output::to_text(line, false);
    }
    for (auto const& cause : diagnosis.causes) {
        Json line{{"type", "cause"}};
        line.update(cause_json(cause));
        text += output::to_text(line, false);
    }
    return text;
}

} // namespace rmqha::cmd
