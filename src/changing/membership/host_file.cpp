#include "membership/host_file.hpp"

#include "base/error.hpp"

namespace rmqha::membership {

std::vector<procedure::Command> write_commands(HostFile const& file, std::string const& cookie)
{
    using Argv = std::vector<std::string>;
    auto const& [node, path, text] = file;
    auto const fresh = path + ".new";
    return {{node, Argv{"mkdir", "-p", "-m", "755", path.substr(0, path.rfind('/'))}},
            {node, Argv{"cp", "-fp", cookie, fresh}}, // for its owner: BusyBox has no chown --reference
            {node, Argv{"chmod", "600", fresh}},
            {node, Argv{"dd", "of=" + fresh, "conv=fsync", "status=none"}, {}, text},
            {node, Argv{"mv", "-fT", fresh, path}}};
}

std::optional<std::string> read_host_file(runner::Runner& runner, std::string const& node, std::string const& path,
                                          base::TimePoint deadline, base::Stop const& stop)
{
    auto text = runner.read_all(node, {{path}}, deadline, stop).front();
    if (auto const* const error = std::get_if<base::Error>(&text)) {
        if (error->code() != base::ExitCode::data) { // else there is no such file
            throw base::Error(*error);
        }
        return std::nullopt;
    }
    return std::get<std::string>(std::move(text));
}

} // namespace rmqha::membership
