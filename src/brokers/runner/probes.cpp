#include "runner/probes.hpp"

#include "base/json.hpp"
#include "base/secrets.hpp"
#include "runner/kubernetes_json.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <sstream>

namespace rmqha::runner {
namespace {

/// The program and, of RabbitMQ's tools, the check. Other arguments may hold a password.
std::string name_of_probe_command(nlohmann::json const& command)
{
    std::string line;
    for (auto const& word : command) {
        line += text_at(word, "") + " ";
    }
    std::string program;
    std::istringstream words(line);
    for (std::string word; words >> word;) {
        auto const file = word.substr(word.rfind('/') + 1);
        bool const is_preamble =
            file == "sh" || file == "bash" || word.starts_with("CMD") || word.starts_with('-') || word.contains('=');
        if (program.empty() && !is_preamble) {
            program = file;
        } else if (is_broker_tool(program) && (word.starts_with("check_") || word == "ping" || word == "status")) {
            return fmt::format("{} {}", program, word);
        }
    }
    return program;
}

std::string name_of_probe(nlohmann::json const& probe)
{
    if (probe.contains("httpGet")) {
        auto const path = text_at(probe, "/httpGet/path");
        return "GET " + path.substr(0, path.find('?'));
    }
    auto const& port = part_at(probe, "/tcpSocket/port");
    return port.is_null() ? name_of_probe_command(part_at(probe, "/exec/command"))
                          : "TCP port " + (port.is_string() ? text_at(port, "") : port.dump());
}

/// The message of a timeout quotes the whole command.
std::string failed_with(std::string const& output)
{
    constexpr std::size_t k_longest = 200;
    if (output.contains("command timed out")) {
        return "has timed out";
    }
    base::Finished said;
    said.errors = output;
    auto const text = base::without_secrets(complaint_in(said)).substr(0, k_longest);
    return text.find_first_not_of(' ') == std::string::npos ? "has failed without output" : "last failed with: " + text;
}

} // namespace

PodReadiness readiness_of_pod(nlohmann::json const& pod, nlohmann::json const& container, std::chrono::seconds uptime)
{
    auto const& conditions = part_at(pod, "/status/conditions");
    auto const ready =
        std::ranges::find_if(conditions, [](auto const& one) { return text_at(one, "/type") == "Ready"; });
    auto const unready = [&](std::string const& why, bool is_early) {
        return Readiness{.is_ready = false,
                         .is_enforced = true,
                         .is_early = is_early,
                         .reason = fmt::format("pod {} is not ready: {}", text_at(pod, "/metadata/name"), why)};
    };
    if (!text_at(pod, "/metadata/deletionTimestamp").empty()) {
        return {unready("it is being deleted", false)};
    }
    if (ready != conditions.end() && text_at(*ready, "/status") == "True") {
        return {{.is_enforced = true}};
    }
    auto const& status = item_named(part_at(pod, "/status/containerStatuses"), text_at(container, "/name"));
    bool const is_starting = part_at(status, "/started") == false && container.contains("startupProbe");
    auto const& probe = part_at(container, is_starting ? "/startupProbe" : "/readinessProbe");
    if (probe.is_null() || part_at(status, "/ready") == true) { // a sidecar, a readiness gate, or its machine
        auto const message = ready == conditions.end() ? "" : text_at(*ready, "/message");
        return {unready(message.empty() ? "Kubernetes gives no reason" : message, false)};
    }
    std::chrono::seconds const delay(number_at(probe, "/initialDelaySeconds", 0));
    std::chrono::seconds const period(number_at(probe, "/periodSeconds", 10));
    auto const name = fmt::format("its {} probe ({})", is_starting ? "startup" : "readiness", name_of_probe(probe));
    if (uptime < delay + (number_at(probe, "/successThreshold", 1) + 1) * period) {
        return {unready(fmt::format("{} has not passed yet; it runs every {}s{}", name, period.count(),
                                    delay.count() > 0 ? fmt::format(", from {}s after the start", delay.count()) : ""),
                        true)};
    }
    return {.readiness = unready(name, false), .probe_fails = true};
}

std::string last_probe_failure(std::string_view events)
{
    auto const list = base::parsed_json<nlohmann::json>(events);
    std::string time;
    std::string failure = "has not passed; Kubernetes has no event that says why";
    for (auto const& event : part_at(list, "/items")) {
        auto const message = text_at(event, "/message"); // "Readiness probe failed: …"
        auto const last = text_at(event, "/lastTimestamp");
        if ((message.starts_with("Readiness") || message.starts_with("Startup")) && last >= time) {
            time = last;
            failure = failed_with(message.substr(std::min(message.find(':') + 2, message.size())));
        }
    }
    return failure;
}

bool runs_broker_tool(nlohmann::json const& probe)
{
    auto const text = base::json_text(probe);
    return text.contains("rabbitmqctl") || text.contains("rabbitmq-diagnostics");
}

std::optional<Readiness> health_of_container(nlohmann::json const& described)
{
    auto const status = text_at(described, "/State/Health/Status");
    if (status != "starting" && status != "unhealthy") {
        return status == "healthy" ? std::optional(Readiness{}) : std::nullopt;
    }
    auto const& log = part_at(described, "/State/Health/Log");
    bool const is_early = status == "starting";
    return Readiness{.is_ready = false,
                     .is_early = is_early,
                     .reason = fmt::format("its container is {}: its health check ({}) {}", status,
                                           name_of_probe_command(part_at(described, "/Config/Healthcheck/Test")),
                                           is_early || log.empty() ? "has not passed yet"
                                                                   : failed_with(text_at(log.back(), "/Output")))};
}

} // namespace rmqha::runner
