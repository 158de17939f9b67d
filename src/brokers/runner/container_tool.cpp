#include "runner/container_tool.hpp"

#include "base/error.hpp"
#include "base/last_line.hpp"
#include "runner/tool.hpp"
#include "runner/words.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::runner {

using base::Error;
using base::ExitCode;

std::string ContainerTool::name_by(std::string const& pattern, std::string const& node)
{
    auto const host = node.substr(node.find('@') + 1);
    auto name = pattern.empty() ? host.substr(0, host.find('.')) : words_for({pattern}, node).front();
    if (name.empty() || name.starts_with('-')) { // the tool would take it for an option, and a broker may have named it
        throw Error(ExitCode::data, fmt::format("{}: \"{}\" is not the name of a container or pod", node, name),
                    "Name it: --runner-container, --runner-pod");
    }
    return name;
}

std::int64_t ContainerTool::whole_seconds(base::Duration time)
{
    return std::max<std::int64_t>(1, std::chrono::floor<std::chrono::seconds>(time).count());
}

ContainerTool::Words ContainerTool::joined(std::initializer_list<Words> parts)
{
    Words words;
    for (auto const& part : parts) {
        words.insert(words.end(), part.begin(), part.end());
    }
    return words;
}

ContainerTool::Words ContainerTool::last_lines(std::uint64_t most)
{
    constexpr std::uint64_t k_line = 100; // bytes, about
    return most == UINT64_MAX ? Words{} : Words{"--tail", std::to_string(most / k_line + 1)};
}

std::optional<Error> ContainerTool::error_by(std::string const& node, base::Finished const& finished,
                                             std::initializer_list<Trouble> troubles)
{
    auto const& errors = finished.errors; // the tool's, and those of the program in the container
    for (auto const& trouble : troubles) {
        auto const found = finished.status == 0 ? std::string::npos : errors.find(trouble.said);
        if (found != std::string::npos) {
            return Error(trouble.code,
                         fmt::format("{}: {}", node, base::last_line(errors.substr(0, errors.find('\n', found)))),
                         trouble.hint);
        }
    }
    return std::nullopt;
}

std::string data_directory(std::string const& usual, std::function<std::string(std::string const&)> const& variable)
{
    auto const own = variable("RABBITMQ_MNESIA_DIR");
    auto const base = variable("RABBITMQ_MNESIA_BASE");
    return own.starts_with('/') ? own : base.starts_with('/') ? base + usual.substr(usual.rfind('/')) : usual;
}

std::string exit_text(int code)
{
    return code == 0 ? "" : "exit status " + std::to_string(code);
}

bool is_within(std::string_view path, std::string_view directory)
{
    while (directory.ends_with('/')) {
        directory.remove_suffix(1);
    }
    return path.starts_with(directory) && (path.size() == directory.size() || path[directory.size()] == '/');
}

} // namespace rmqha::runner
