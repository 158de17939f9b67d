#include "procedure/journal.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/json.hpp"
#include "base/units.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::procedure {
namespace {

using nlohmann::ordered_json;

std::string told_text(ordered_json const& line, char const* key)
{
    auto const found = line.find(key);
    return found != line.end() && found->is_string() ? found->get<std::string>() : "";
}

} // namespace

Journal::Journal(base::History history, std::string cluster, std::string event)
    : m_history(std::move(history)), m_cluster(std::move(cluster)), m_event(std::move(event))
{
}

void Journal::write(Line const& line, Wall now) const
{
    ordered_json json{
        {"schema_version", 1}, {"time", base::format_time(now)}, {"cluster", m_cluster}, {"event", m_event}};
    auto const add = [&](char const* key, std::string const& value) {
        if (!value.empty()) {
            json[key] = value;
        }
    };
    add("node", line.node);
    add("to", line.to);
    add("reason", line.reason);
    add("state", line.state);
    m_history.append(base::json_text(json));
}

void Journal::record(std::string const& step, std::string const& subject, base::Clock const& clock,
                     std::function<void()> const& work) const
{
    begin(step, subject, clock.wall());
    try {
        work();
    } catch (base::Error const& error) {
        end(step, subject, clock.wall(), &error);
        throw;
    }
    end(step, subject, clock.wall(), nullptr);
}

void Journal::begin(std::string const& step, std::string const& subject, Wall now) const
{
    write({.node = {}, .to = step, .reason = subject, .state = "begun"}, now);
}

void Journal::end(std::string const& step, std::string const& subject, Wall now, base::Error const* failure) const
{
    write({.node = {},
           .to = step,
           .reason = subject + (failure != nullptr ? std::string(" failed: ") + failure->what() : " done"),
           .state = failure != nullptr ? "failed" : "done"},
          now);
}

void Journal::read(std::function<void(Line const&, Wall time)> const& take) const
{
    m_history.read([&](std::string_view text) {
        auto const json = base::parsed_json<ordered_json>(text);
        if (!json.is_object() || told_text(json, "event") != m_event || told_text(json, "cluster") != m_cluster) {
            return;
        }
        if (auto const time = base::parse_time(told_text(json, "time"))) {
            take({.node = told_text(json, "node"),
                  .to = told_text(json, "to"),
                  .reason = told_text(json, "reason"),
                  .state = told_text(json, "state")},
                 *time);
        }
    });
}

std::filesystem::path Journal::attachment(std::string const& suffix) const
{
    return m_history.file().parent_path() / (base::percent_encoded(m_cluster) + "." + m_event + "." + suffix);
}

bool Journal::is_unfinished(std::string const& node) const
{
    bool unfinished = false;
    read([&](Line const& line, Wall /*time*/) {
        if (node.empty() || line.node.empty() || line.node == node) {
            bool const finished = line.state == "closed" && line.reason.empty();
            unfinished = line.state == "begun" || (unfinished && !finished);
        }
    });
    return unfinished;
}

} // namespace rmqha::procedure
