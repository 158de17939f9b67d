#include "live/manual_commands.hpp"

#include "base/file.hpp"
#include "base/shell.hpp"
#include "base/stop.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/recorded.hpp"

#include <fmt/format.h>

#include <sstream>

namespace rmqha::test {

std::string manual_part(std::string const& page, std::string const& from, std::string const& to)
{
    auto const text = base::read_file(manual_page(page)).value();
    auto const begin = text.find("\n" + from + "\n");
    REQUIRE(begin != std::string::npos);
    return text.substr(begin, text.find("\n" + to + "\n", begin) - begin);
}

std::vector<Shown> commands_in(std::string const& text)
{
    std::vector<Shown> commands;
    bool code = false;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
        if (line == "```") {
            code = !code;
        } else if (code && line.starts_with("$ ")) {
            commands.push_back({line.substr(2), {}});
        } else if (code && line != "..." && !line.empty() && !line.ends_with("[y/N]")) {
            commands.back().answer.push_back(line);
        }
    }
    return commands;
}

base::Finished type_in(std::filesystem::path const& folder, std::string const& command)
{
    base::Stop const never;
    auto const script = fmt::format(R"(cd {} && rmqha() {{ {} --yes "$@"; }} && {})", base::shell_word(folder.string()),
                                    base::shell_word(rmqha_binary()), command);
    return base::run({.argv = {"/bin/sh", "-c", script}, .environment = {"XDG_CONFIG_HOME=" + folder.string()}},
                     std::chrono::steady_clock::now() + std::chrono::minutes(15), never);
}

} // namespace rmqha::test
