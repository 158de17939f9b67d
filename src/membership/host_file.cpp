#include "membership/host_file.hpp"

#include "base/error.hpp"

namespace rmqha::membership {

std::vector<procedure::Command> write_commands(HostFile const& file, std::string const& cookie)
{
    using Argv = std::vector<std::string>;
    auto const& [node, path, text] = file;
    auto const fresh = path + ".new";
    return {{node, Argv{"mkdir", "-p", path.substr(0, path.rfind('/'))}},
            {node, Argv{"install", "-m", "600", "/dev/null", fresh}},
            {node, Argv{"chown", "--reference=" + cookie, fresh}},
            {node, Argv{"dd", "of=" + fresh, "conv=fsync", "status=none"}, {}, text},
            {node, Argv{"mv", "-fT", fresh, path}}};
}

std::optional<std::string> read_host_file(runner::Runner& runner, std::string const& node, std::string const& path,
                                          base::TimePoint deadline, base::Stop const& stop)
{
    try {
        std::string text;
        auto const stream = runner.read(node, path);
        for (auto block = stream->next(deadline, stop); !block.empty(); block = stream->next(deadline, stop)) {
            text += block;
        }
        return text;
    } catch (base::Error const& error) {
        if (error.code() != base::ExitCode::data) { // else there is no such file
            throw;
        }
        return std::nullopt;
    }
}

} // namespace rmqha::membership
