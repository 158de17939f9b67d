#include "health/baseline_file.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "config/document.hpp"
#include "policy/toml_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <filesystem>

namespace rmqha::health {
namespace {

constexpr auto const* k_baseline_header = R"(# Baseline for rmqha monitor; see BASELINE in rmqha-monitor(1).
# --write-baseline keeps your messages_max and reason, but not your comments.
version = 1
)";

/// One table of the file. Each function throws Error(data) with the line on which the table begins.
class BaselineTable {
public:
    BaselineTable(nlohmann::json const& table, std::string place, std::vector<std::string> const& keys)
        : m_table(table), m_place(std::move(place))
    {
        if (!table.is_object()) {
            refuse("an entry must be a table");
        }
        for (auto const& [key, value] : table.items()) {
            if (std::ranges::count(keys, key) == 0) {
                refuse(fmt::format(R"(unknown key "{}"; allowed: {})", key, fmt::join(keys, ", ")));
            }
        }
    }

    [[noreturn]] void refuse(std::string const& reason) const
    {
        throw base::Error(base::ExitCode::data, fmt::format("{}: {}", m_place, reason));
    }

    bool has(char const* key) const { return m_table.contains(key); }

    std::string text(char const* key) const
    {
        if (!has(key) || !m_table.at(key).is_string()) {
            refuse(fmt::format("{}: {}", key, has(key) ? "must be text in quotes" : "missing"));
        }
        return m_table.at(key).get<std::string>();
    }

    std::string reason() const { return has("reason") ? text("reason") : ""; }

    std::optional<std::uint64_t> count(char const* key) const
    {
        if (has(key) && !(m_table.at(key).is_number_integer() && m_table.at(key).get<std::int64_t>() >= 0)) {
            refuse(fmt::format("{}: must be a whole number from 0, without quotes or a unit", key));
        }
        return has(key) ? std::optional(m_table.at(key).get<std::uint64_t>()) : std::nullopt;
    }

    std::set<std::string> texts(char const* key) const
    {
        if (!has(key) || m_table.at(key).is_string()) {
            return {text(key)};
        }
        auto const& list = m_table.at(key);
        if (!list.is_array() || !std::ranges::all_of(list, [](auto const& one) { return one.is_string(); })) {
            refuse(fmt::format("{}: must be a list of texts in quotes", key));
        }
        return list.get<std::set<std::string>>();
    }

private:
    nlohmann::json const& m_table;
    std::string m_place;
};

std::string code_in_capitals(std::string code)
{
    std::ranges::transform(code, code.begin(), [](unsigned char letter) { return std::toupper(letter); });
    return code;
}

void read_known_queue(BaselineTable const& table, Baseline& baseline)
{
    KnownQueue entry{.messages = table.count("messages"),
                     .messages_max = table.count("messages_max"),
                     .replicas = table.count("replicas"),
                     .reason = table.reason()};
    for (auto const& word : table.has("codes") ? table.texts("codes") : std::set<std::string>{k_no_consumer}) {
        auto const code = code_in_capitals(word);
        if (!codes::depends_on(code, codes::Fact::queue_list)) {
            table.refuse(fmt::format(R"(codes: "{}" is not a finding about queues)", word));
        }
        entry.codes.insert(code);
    }
    if ((entry.codes.contains(k_no_consumer) || entry.codes.contains(k_backlog)) && !entry.messages &&
        !entry.messages_max) {
        table.refuse("it needs messages or messages_max");
    }
    if (!baseline.queues.try_emplace({table.text("vhost"), table.text("name")}, entry).second) {
        table.refuse(fmt::format(R"(queue "{}" has an entry already)", table.text("name")));
    }
}

void read_consumed(BaselineTable const& table, Baseline& baseline)
{
    for (auto const& name : table.texts("names")) {
        baseline.consumed.emplace(table.text("vhost"), name);
    }
}

void read_known_risk(BaselineTable const& table, Baseline& baseline)
{
    KnownRisk const risk{.objects = table.has("objects") ? std::optional(table.texts("objects")) : std::nullopt,
                         .reason = table.reason()};
    if (!baseline.audit.try_emplace(code_in_capitals(table.text("code")), risk).second) {
        table.refuse(table.text("code") + " has an entry already");
    }
}

/// One element on each line, for a readable diff.
std::string toml_list(char const* key, std::set<std::string> const& texts)
{
    auto list = fmt::format("{} = [\n", key);
    for (auto const& text : texts) {
        list += fmt::format("  {},\n", policy::toml_value(text));
    }
    return list + "]\n";
}

std::string reason_line(std::string const& reason)
{
    return reason.empty() ? "" : fmt::format("reason = {}\n", policy::toml_value(reason));
}

std::string known_queue_text(QueueName const& name, KnownQueue const& entry)
{
    auto text = fmt::format("\n[[queues]]\nvhost = {}\nname = {}\ncodes = {}\n", policy::toml_value(name.first),
                            policy::toml_value(name.second), policy::toml_value(entry.codes));
    for (auto const& [key, count] :
         {std::pair("messages", entry.messages), std::pair("messages_max", entry.messages_max),
          std::pair("replicas", entry.replicas)}) {
        text += count ? fmt::format("{} = {}\n", key, *count) : "";
    }
    return text + (entry.grows ? "# It grows. To allow that, add: messages_max = NUMBER\n" : "") +
           reason_line(entry.reason);
}

} // namespace

Baseline parse_baseline(std::string const& text, std::string const& path)
{
    auto const root = config::object_in_file(
        text, path, {.made_by = base::command("rmqha monitor check --write-baseline"), .example = "version = 1"});
    auto lines = config::entry_lines(text, path);
    std::vector<std::string> const top_keys{"version", "queues", "consumed", "audit"};
    auto const stray = std::ranges::find_if(
        lines, [&](auto const& list) { return !list.second.empty() && std::ranges::count(top_keys, list.first) == 0; });
    BaselineTable const top(root, fmt::format("{}:{}", path, stray == lines.end() ? 1 : stray->second.front()),
                            top_keys);
    if (top.count("version") != 1U) {
        top.refuse(top.has("version") ? "this rmqha reads only version = 1" : "not a baseline: version = 1 is missing");
    }
    Baseline baseline;
    auto const read = [&](char const* list, std::vector<std::string> const& keys, auto const& read_entry) {
        if (!top.has(list)) {
            return;
        }
        if (!root.at(list).is_array()) {
            top.refuse(fmt::format("{0}: each entry must begin with [[{0}]]", list));
        }
        for (std::size_t i = 0; i < root.at(list).size(); ++i) {
            auto const line = i < lines[list].size() ? lines[list][i] : 1;
            read_entry(BaselineTable(root.at(list).at(i), fmt::format("{}:{}", path, line), keys), baseline);
        }
    };
    read("queues", {"vhost", "name", "codes", "messages", "messages_max", "replicas", "reason"}, read_known_queue);
    read("consumed", {"vhost", "names"}, read_consumed);
    read("audit", {"code", "objects", "reason"}, read_known_risk);
    return baseline;
}

std::string baseline_text(Baseline const& baseline)
{
    std::string text = k_baseline_header;
    for (auto const& [name, entry] : baseline.queues) {
        text += known_queue_text(name, entry);
    }
    std::map<std::string, std::set<std::string>> consumed;
    for (auto const& [vhost, name] : baseline.consumed) {
        consumed[vhost].insert(name);
    }
    for (auto const& [vhost, names] : consumed) {
        text += fmt::format("\n[[consumed]]\nvhost = {}\n{}", policy::toml_value(vhost), toml_list("names", names));
    }
    for (auto const& [code, risk] : baseline.audit) {
        text += fmt::format("\n[[audit]]\ncode = {}\n{}{}", policy::toml_value(code),
                            risk.objects ? toml_list("objects", *risk.objects) : "", reason_line(risk.reason));
    }
    return text;
}

Baseline read_baseline(std::string const& path)
{
    try {
        auto const text = base::read_file(path, base::ExitCode::data);
        return text ? parse_baseline(*text, path) : Baseline{.problem = path + ": no such file"};
    } catch (base::Error const& error) {
        return {.problem = error.what()};
    }
}

Baseline baseline_to_replace(std::string const& path)
{
    if (path == "-" || !config::holds_toml(k_baseline_header, path)) {
        throw base::Error(base::ExitCode::usage, fmt::format(R"(--write-baseline: "{}" is not a TOML file)", path),
                          "Use a name such as baseline.toml.");
    }
    std::error_code ignored;
    if (!std::filesystem::exists(path, ignored) || std::filesystem::file_size(path, ignored) == 0) {
        return {};
    }
    auto old = std::filesystem::is_regular_file(path, ignored) ? read_baseline(path)
                                                               : Baseline{.problem = path + ": not a regular file"};
    if (!old.problem.empty()) {
        throw base::Error(base::ExitCode::data, old.problem,
                          "The file was not replaced. Correct it, delete it, or name another one.");
    }
    return old;
}

void write_baseline(std::string const& path, Baseline const& baseline)
{
    constexpr mode_t k_readable = 0644; // cron may run as another user, and it holds no secret
    std::error_code ignored;
    if (std::filesystem::exists(path, ignored)) {
        base::rewrite_file(path, baseline_text(baseline));
    } else {
        base::write_file(path, baseline_text(baseline), k_readable);
    }
}

} // namespace rmqha::health
