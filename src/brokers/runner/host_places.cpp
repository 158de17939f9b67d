#include "runner/host_places.hpp"

#include "base/shell.hpp"
#include "erlang/eval.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"
#include "runner/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace rmqha::runner {
namespace {

using Path = std::filesystem::path;

constexpr auto* k_settings_name = "90-rmqha.conf";

std::vector<std::string> lines_printed(base::RunResult const& result)
{
    std::vector<std::string> lines;
    auto const* const finished = std::get_if<base::Finished>(&result);
    std::istringstream stream(finished == nullptr ? "" : finished->output);
    for (std::string line; std::getline(stream, line);) {
        lines.push_back(line);
    }
    return lines;
}

/// RabbitMQ takes the name with or without its ending.
std::string main_file_at(std::string const& path)
{
    return path.ends_with(".conf") || path.ends_with(".config") ? path : path + ".conf";
}

/// RABBITMQ_CONFIG_FILES is a directory, or a pattern for the files in one.
std::string settings_among(std::string const& files)
{
    return (files.contains('*') ? Path(files).parent_path() : Path(files)) / k_settings_name;
}

/// The file to which `systemctl cat` shows this stream of the service to go; empty if none.
std::string file_of_stream(std::vector<std::string> const& unit, std::string const& stream)
{
    std::string file;
    for (auto const& line : unit) {
        if (line.starts_with(stream + "=")) {
            file = line.contains(":/") ? line.substr(line.find(":/") + 1) : "";
        }
    }
    return file;
}

/// Of lines of rabbitmq.conf. The last of a key counts.
std::map<std::string, std::string> log_settings_in(std::vector<std::string> lines)
{
    std::map<std::string, std::string> settings;
    for (auto& line : lines) {
        std::erase_if(line, [](char letter) { return letter == '\r' || letter == '\''; });
        std::string key;
        std::string value;
        std::istringstream(line.substr(0, line.find('='))) >> key;
        std::istringstream(line.substr(line.find('=') + 1)) >> value;
        settings[key] = value;
    }
    return settings;
}

/// Empty if the node logs to its standard output only.
std::string log_file_by(std::map<std::string, std::string> const& settings, std::string const& variable,
                        Path const& directory, std::string const& node)
{
    auto const value = [&](char const* key) { return settings.contains(key) ? settings.at(key) : ""; };
    if (!variable.empty()) {
        return variable.starts_with('-') ? "" : (directory / variable.substr(0, variable.find(','))).string();
    }
    bool const has_file =
        std::ranges::any_of(settings, [](auto const& one) { return one.first.starts_with("log.file"); });
    bool const has_other = value("log.console") == "true" || value("log.journald") == "true";
    if (value("log.file") == "false" || (has_other && !has_file)) {
        return {};
    }
    return directory / (value("log.file").empty() ? node + ".log" : value("log.file"));
}

} // namespace

std::string HostPlaces::journal() const
{
    return "journalctl -u " + base::shell_word(m_settings.service);
}

Places HostPlaces::defaults(std::string const& node) const
{
    auto const data = fmt::format("{}/mnesia/{}", m_settings.home, node);
    return {.log = fmt::format("{}/{}.log", m_settings.log_folder, node),
            .data = data,
            .cookie = m_settings.home + "/.erlang.cookie",
            .settings = settings_among("/etc/rabbitmq/conf.d"),
            .status_command = m_access.typed(node, {"systemctl", "status", m_settings.service}),
            .config = "/etc/rabbitmq/rabbitmq.conf",
            .pid_file = data + ".pid"};
}

/// `file`: empty for the node's standard output. A directory that the user has given goes before all.
void HostPlaces::set_log(std::string const& node, Places& places, std::string const& file) const
{
    if (m_settings.log_folder != config::RunnerSettings().log_folder) {
        places.log = defaults(node).log;
    } else if (!file.empty()) {
        places.log = file;
    } else {
        places.log = places.unit_has_journal ? journal() : places.outputs.front();
    }
    places.log_is_journal = places.log == journal();
}

Places HostPlaces::read_configuration(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const
{
    auto places = defaults(node);
    auto const& service = m_settings.service;
    auto const unit =
        m_access.run_all(node,
                         {{"systemctl", "show", "--property=LoadState,Environment,EnvironmentFiles", service},
                          {"systemctl", "cat", service}},
                         deadline, stop);
    Environment environment;
    std::vector<std::string> files;
    for (auto const& line : lines_printed(unit.front())) {
        auto const value = line.substr(line.find('=') + 1);
        if (line.starts_with("Environment=")) {
            environment.add_assignments(value);
        } else if (line.starts_with("EnvironmentFiles=") && !value.empty()) { // "PATH (ignore_errors=no)"
            files.push_back(value.substr(0, value.rfind(" (")));
        } else if (line == "LoadState=loaded") {
            places.unit = service;
        } else if (line == "LoadState=masked") {
            places.unit = service;
            places.doubt = "its unit is masked, which hides where its data is";
        }
    }
    environment.add_assignments(m_start);
    auto const own_file = environment.value_of("CONF_ENV_FILE").value_or("");
    files.push_back(own_file.empty() ? "/etc/rabbitmq/rabbitmq-env.conf" : own_file);

    std::vector<HostAccess::Words> reads;
    std::ranges::transform(files, std::back_inserter(reads),
                           [](auto const& file) { return in_english(tail_of(file, UINT64_MAX)); });
    auto const texts = m_access.run_all(node, reads, deadline, stop);
    std::vector<std::string> const names{"MNESIA_DIR",   "MNESIA_BASE", "PID_FILE", "CONFIG_FILE",
                                         "CONFIG_FILES", "LOG_BASE",    "LOGS"};
    std::string script;
    for (std::size_t i = 0; i < files.size(); ++i) {
        script = environment.script_to_run(files[i], names);
        auto const text = text_read(texts[i], node, files[i]);
        if (auto const* const error = std::get_if<base::Error>(&text); error == nullptr) {
            environment.add_script(std::get<std::string>(text));
        } else if (error->code() != base::ExitCode::data) { // else there is no such file
            places.doubt = error->what();
        }
    }
    if (std::ranges::any_of(names, [&](auto const& name) { return !environment.value_of(name); })) {
        environment = run_script(node, script, deadline, stop).value_or(environment);
    }

    auto const variable = [&](char const* name, std::string const& otherwise) {
        auto const value = environment.value_of(name);
        if (!value && std::string_view(name).starts_with("MNESIA")) {
            places.doubt = fmt::format("{} does not show where its data is", files.back());
        }
        return value.value_or("").empty() ? otherwise : *value;
    };
    auto const data =
        Path(variable("MNESIA_DIR", Path(variable("MNESIA_BASE", m_settings.home + "/mnesia")) / node) + "/");
    places.data = (Path(m_settings.home) / data).lexically_normal().parent_path();
    places.pid_file =
        variable("PID_FILE", Path(variable("MNESIA_BASE", m_settings.home + "/mnesia")) / (node + ".pid"));
    places.config = main_file_at(variable("CONFIG_FILE", places.config));
    places.settings = settings_among(variable("CONFIG_FILES", Path(places.settings).parent_path()));

    auto const settings =
        log_settings_in(lines_printed(m_access
                                          .run_all(node,
                                                   {{"grep", "-Rhs", "--include=*.conf", "^[[:space:]]*log[.]",
                                                     places.config, Path(places.settings).parent_path()}},
                                                   deadline, stop)
                                          .front()));
    Path const directory =
        variable("LOG_BASE", settings.contains("log.dir") ? settings.at("log.dir") : m_settings.log_folder);
    // Standard output comes first: only it names a bad setting. Without a unit, the packages' wrapper redirects it.
    auto const unit_text = lines_printed(unit.back());
    places.outputs = {file_of_stream(unit_text, "StandardOutput"), directory / "startup_log",
                      file_of_stream(unit_text, "StandardError"), directory / "startup_err"};
    places.unit_has_journal = !places.unit.empty() && places.outputs.front().empty();
    std::erase(places.outputs, "");
    set_log(node, places, log_file_by(settings, variable("LOGS", ""), directory, node));
    return places;
}

/// As the owner of the home, as RabbitMQ's tools do at each call. Never as root: that owner can often write to the
/// file.
std::optional<Environment> HostPlaces::run_script(std::string const& node, std::string const& script,
                                                  base::TimePoint deadline, base::Stop const& stop) const
{
    constexpr auto* k_as_owner = R"sh(cd "$1" && u=$(stat -c %U .) && [ "$u" != root ] && )sh"
                                 R"sh(if [ "$(id -un)" = "$u" ]; then sh; else runuser -u "$u" sh; fi)sh";
    try {
        auto const printed = m_access.run_well(
            node, {.argv = {"sh", "-c", k_as_owner, "sh", m_settings.home}, .input = script, .deadline = deadline},
            stop);
        Environment environment;
        environment.add_assignments(printed);
        return printed.empty() ? std::nullopt : std::optional(environment); // the file may end with "exit"
    } catch (base::Error const&) {
        return std::nullopt;
    }
}

bool HostPlaces::has_them_open(std::string const& node, Places const& places, std::string const& pid,
                               base::TimePoint deadline, base::Stop const& stop) const
{
    HostAccess::Words const find{
        "find", "/proc/" + pid + "/fd", "(", "-lname", "*.wal", "-o", "-lname", "*.log", ")", "-printf", "%l\\n"};
    auto const files = lines_printed(m_access.run_all(node, {find}, deadline, stop).front());
    auto const has = [&](std::string const& text) {
        return std::ranges::any_of(files, [&](auto const& file) { return file.contains(text); });
    };
    return has(places.data + "/") && (places.log_is_journal ? !has(".log") : has(places.log));
}

void HostPlaces::ask_node(std::string const& node, Places& places, base::TimePoint deadline,
                          base::Stop const& stop) const
{
    constexpr auto k_answer_time = std::chrono::seconds(20); // a node that hangs has its configuration, too
    std::string answer;
    try {
        auto const job = question(erlang::eval_command(erlang::k_print_places),
                                  std::min(deadline, std::chrono::steady_clock::now() + k_answer_time));
        auto const finished = Questions().ask(node, m_settings.home, job, [&](Job one) {
            one.argv = asking(node, one.argv);
            return m_access.run(node, one, stop);
        });
        answer = finished.status == 0 ? finished.output : "";
    } catch (base::Error const&) {
        return;
    }
    std::vector<std::string> logs;
    std::istringstream lines(answer);
    for (std::string mark, kind, path;
         lines >> mark && mark == "place" && lines >> kind && std::getline(lines, path);) {
        path.erase(0, 1);
        if (kind == "data" && !path.empty()) {
            places.data = path;
            places.doubt.clear();
            places.is_confirmed = true;
        } else if (kind == "config") {
            places.config = main_file_at(path);
        } else if (kind == "more" && !path.empty()) {
            places.settings = settings_among(path);
        } else if (kind == "log" && path.starts_with('/') && !path.ends_with("_upgrade.log")) {
            logs.push_back(path);
        }
    }
    if (answer.contains("place boots true")) { // it logs to its standard output at first
        places.is_confirmed = false;
    } else if (places.is_confirmed && std::ranges::count(logs, places.log) == 0) {
        auto const file = logs.empty() ? "" : logs.front();
        set_log(node, places, file);
        places.is_confirmed = places.log == file || (file.empty() && answer.contains("<stdout>"));
    }
}

bool HostPlaces::holds(std::string const& node, HostAccess::Words const& test, base::TimePoint deadline,
                       base::Stop const& stop) const
{
    auto const result = m_access.run_all(node, {test}, deadline, stop).front();
    auto const* const finished = std::get_if<base::Finished>(&result);
    return finished != nullptr && finished->status == 0;
}

/// Where nothing is configured, and the usual directory is not there, RabbitMQ is installed with other defaults.
bool HostPlaces::moves_data(std::string const& node, Places const& now, Places const& next, base::TimePoint deadline,
                            base::Stop const& stop) const
{
    if (now.data == next.data || next.unit.empty() || !next.doubt.empty() || !m_start.empty()) {
        return false;
    }
    return !holds(node, {"test", now.data, "-ef", next.data}, deadline, stop) &&
           (next.data != defaults(node).data ||
            holds(node, {"test", "-d", Path(next.data).parent_path()}, deadline, stop));
}

Places HostPlaces::configured(std::string const& node, base::TimePoint deadline, base::Stop const& stop)
{
    if (std::lock_guard const lock(m_mutex); m_configured.contains(node)) {
        return m_configured.at(node);
    }
    auto places = read_configuration(node, deadline, stop);
    std::lock_guard const lock(m_mutex);
    return m_configured[node] = std::move(places);
}

Places HostPlaces::actual(std::string const& node, std::function<Status()> const& status, base::TimePoint deadline,
                          base::Stop const& stop)
{
    if (std::lock_guard const lock(m_mutex); m_actual.contains(node) && m_actual.at(node).doubt.empty()) {
        return m_actual.at(node);
    }
    auto places = configured(node, deadline, stop);
    Status now;
    try {
        now = status();
    } catch (base::Error const&) { // its logs may be readable all the same
    }
    if (now.process == ProcessState::running) {
        places.next_doubt = places.doubt;
        places.is_confirmed = has_them_open(node, places, now.pid, deadline, stop);
        if (places.is_confirmed) {
            places.doubt.clear();
        } else {
            auto const next = places;
            ask_node(node, places, deadline, stop);
            if (places.data != next.data && !holds(node, {"test", "-d", places.data}, deadline, stop)) {
                places = next; // it runs in a root of its own, where paths mean something else
            }
            places.next_data = moves_data(node, places, next, deadline, stop) ? next.data : "";
        }
        places.log_is_lost = places.log_is_journal && now.supervision && now.supervision->is_bypassed;
    }
    std::lock_guard const lock(m_mutex);
    return m_actual[node] = std::move(places);
}

Places HostPlaces::known(std::string const& node)
{
    std::lock_guard const lock(m_mutex);
    return m_configured.contains(node) ? m_configured.at(node) : defaults(node);
}

} // namespace rmqha::runner
