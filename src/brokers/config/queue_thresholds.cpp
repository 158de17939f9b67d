#include "config/queue_thresholds.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"
#include "config/queue_thresholds_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::config {

namespace {

class QueueTable {
public:
    QueueTable(toml::table const& table, std::string path) : m_table(table), m_path(std::move(path)) {}

    QueueThresholds read() const
    {
        static std::vector<std::string> const k_keys{
            "pattern", "vhost", "stuck_after", "message_age_max", "queue_backlog_max", "needs_consumers", "may_drop"};
        for (auto const& [key, node] : m_table) {
            if (std::ranges::count(k_keys, key.str()) == 0) {
                refuse(node, fmt::format(R"(unknown key "{}")", key.str()),
                       fmt::format("Allowed in [[queues]]: {}.{}", fmt::join(k_keys, ", "),
                                   base::did_you_mean(key.str(), k_keys)));
            }
        }
        auto const pattern = text("pattern", OptionType::text);
        if (!pattern) {
            refuse(m_table, "queues: no pattern", R"(Add a regular expression, such as pattern = "^batch".)");
        }
        return {.place = place_of(m_table),
                .pattern = *pattern,
                .vhost = text("vhost", OptionType::text),
                .stuck_after = duration("stuck_after", k_least_stuck_after),
                .message_age_max = duration("message_age_max", std::chrono::seconds(1)),
                .queue_backlog_max = levels("queue_backlog_max"),
                .needs_consumers = toggle("needs_consumers"),
                .may_drop = toggle("may_drop")};
    }

private:
    std::string place_of(toml::node const& node) const
    {
        return fmt::format("{}:{}", m_path, node.source().begin.line);
    }

    [[noreturn]] void refuse(toml::node const& node, std::string const& reason, base::Advice hint = {}) const
    {
        throw base::Error(base::ExitCode::config, place_of(node) + ": " + reason, std::move(hint));
    }

    std::optional<std::string> text(char const* key, OptionType type) const
    {
        auto const* const node = m_table.get(key);
        if (node != nullptr && !fits(*node, type)) {
            refuse(*node, fmt::format("{}: must be {}, not {}", key, wanted(type), type_name(*node)));
        }
        return node != nullptr ? scalar_text(*node) : std::nullopt;
    }

    std::optional<bool> toggle(char const* key) const
    {
        auto const value = text(key, OptionType::toggle);
        return value ? std::optional(*value == "true") : std::nullopt;
    }

    std::optional<base::milliseconds> duration(char const* key, base::milliseconds least) const
    {
        auto const value = text(key, OptionType::duration);
        auto const parsed = value ? base::parse_duration(*value) : std::nullopt;
        if (value && !(parsed >= least)) {
            refuse(*m_table.get(key),
                   fmt::format(R"({}: "{}" is not a duration of {}s or more)", key, *value, least.count() / 1000),
                   "Give a number with its unit, such as 30s, 5m, 2h or 1d.");
        }
        return parsed;
    }

    std::optional<Levels> levels(char const* key) const
    {
        auto const value = text(key, OptionType::levels);
        auto const parsed = value ? parse_levels(*value, k_count_levels) : std::nullopt;
        if (value && !parsed) {
            refuse(*m_table.get(key), fmt::format(R"({}: "{}" is not {})", key, *value, levels_wanted(k_count_levels)));
        }
        return parsed;
    }

    toml::table const& m_table;
    std::string m_path;
};

} // namespace

std::vector<QueueThresholds> read_queue_thresholds(toml::node const& queues, std::string const& path)
{
    auto const* const array = queues.as_array();
    if (array == nullptr || !std::ranges::all_of(*array, [](auto const& node) { return node.is_table(); })) {
        throw base::Error(base::ExitCode::config,
                          fmt::format("{}:{}: queues: must be an array of tables, not {}", path,
                                      queues.source().begin.line, type_name(queues)),
                          "Write [[contexts.NAME.queues]] and pattern = \"…\" for each group of queues.");
    }
    std::vector<QueueThresholds> entries;
    for (auto const& node : *array) {
        entries.push_back(QueueTable(*node.as_table(), path).read());
    }
    return entries;
}

std::vector<std::string> settings_of(QueueThresholds const& thresholds)
{
    std::vector<std::string> settings{"pattern=" + thresholds.pattern};
    auto const add = [&](char const* key, auto const& value, auto const& text_of) {
        if (value) {
            settings.push_back(fmt::format("{}={}", key, text_of(*value)));
        }
    };
    add("vhost", thresholds.vhost, std::identity{});
    add("stuck_after", thresholds.stuck_after, base::format_duration);
    add("message_age_max", thresholds.message_age_max, base::format_duration);
    add("queue_backlog_max", thresholds.queue_backlog_max, [](Levels const& levels) {
        return std::to_string(levels.warning) + (levels.critical ? "," + std::to_string(*levels.critical) : "");
    });
    add("needs_consumers", thresholds.needs_consumers, std::identity{});
    add("may_drop", thresholds.may_drop, std::identity{});
    return settings;
}

} // namespace rmqha::config
