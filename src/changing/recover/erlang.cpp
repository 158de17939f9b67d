#include "recover/erlang.hpp"

namespace rmqha::recover {

std::vector<std::string> eval_command(std::string_view expressions, std::vector<std::string> const& arguments)
{
    std::string line;
    for (char const c : expressions) {
        if (c != ' ' && c != '\n') {
            line += c;
        } else if (!line.empty() && line.back() != ' ') {
            line += ' ';
        }
    }
    line.erase(line.find_last_not_of(' ') + 1);
    std::vector<std::string> argv{"rabbitmqctl", "eval", std::move(line)};
    if (!arguments.empty()) {
        argv.emplace_back("--");
        argv.insert(argv.end(), arguments.begin(), arguments.end());
    }
    return argv;
}

} // namespace rmqha::recover
