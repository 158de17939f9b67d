#include "discovery/reading.hpp"

#include "base/json.hpp"
#include "base/last_line.hpp"
#include "base/process.hpp"
#include "base/shell.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

namespace rmqha::discovery {

using base::Error;
using base::ExitCode;

Tool make_tool(base::TimePoint deadline, base::Stop const& stop)
{
    return [deadline, &stop](std::vector<std::string> const& argv) {
        auto finished = base::run({.argv = argv}, deadline, stop);
        if (finished.status != 0) {
            auto const reason = base::last_line(finished.errors);
            throw Error(reason.contains("(Forbidden)") ? ExitCode::denied : ExitCode::unavailable,
                        fmt::format("{}: {}", argv.front(), reason),
                        "Make sure that this works: " + base::shell_line(argv));
        }
        return std::move(finished.output);
    };
}

nlohmann::json const& at(nlohmann::json const& value, std::string const& pointer)
{
    static nlohmann::json const k_nothing;
    nlohmann::json::json_pointer const path(pointer);
    return value.contains(path) ? value.at(path) : k_nothing;
}

std::string text_at(nlohmann::json const& value, std::string const& pointer)
{
    auto const& found = at(value, pointer);
    return found.is_string() ? found.get<std::string>() : "";
}

nlohmann::json json_from(Tool const& tool, std::vector<std::string> const& argv)
{
    auto json = base::parsed_json<nlohmann::json>(tool(argv));
    if (!json.is_structured()) {
        base::fail(ExitCode::protocol, "{}: its output is not JSON", base::shell_line(argv));
    }
    return json;
}

bool is_broker_image(std::string const& image)
{
    auto const name = image.substr(image.rfind('/') + 1);
    return name.substr(0, name.find_first_of(":@")) == "rabbitmq";
}

void require_one(std::vector<std::string> const& found, std::vector<std::string> const& all, Search const& search,
                 std::string const& where)
{
    if (found.empty()) {
        auto const named = search.name.empty() ? std::string() : fmt::format(R"( called "{}")", search.name);
        throw Error(ExitCode::no, fmt::format("no RabbitMQ cluster{} in {}", named, where),
                    all.empty() ? "" : fmt::format("Found: {}.", fmt::join(all, ", ")));
    }
    if (found.size() > 1) {
        throw Error(ExitCode::usage, fmt::format("{} RabbitMQ clusters in {}", found.size(), where),
                    fmt::format("Name one: {}.", fmt::join(found, ", ")));
    }
}

} // namespace rmqha::discovery
