#include "erlang/eval.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace rmqha::erlang {

std::vector<std::string> eval_command(Script script, std::vector<std::string> const& values)
{
    std::vector<std::string> argv{"rabbitmqctl", "eval", std::string(script.text)};
    if (!values.empty()) {
        argv.emplace_back("--");
        argv.insert(argv.end(), values.begin(), values.end());
    }
    return argv;
}

std::string list(std::vector<std::string> const& values)
{
    return values.empty() ? "," : fmt::format("{}", fmt::join(values, ","));
}

} // namespace rmqha::erlang
