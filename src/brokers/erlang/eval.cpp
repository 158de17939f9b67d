#include "erlang/eval.hpp"

#include "base/encoding.hpp"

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

std::string marked_answer(std::string_view output, std::string_view mark)
{
    auto const start = output.find(fmt::format("\n{}:", mark));
    if (start == std::string_view::npos) {
        return {};
    }
    output.remove_prefix(start + mark.size() + 2);
    return base::from_base64(output.substr(0, output.find_first_of("\r\n"))).value_or("");
}

std::string list(std::vector<std::string> const& values)
{
    return values.empty() ? "," : fmt::format("{}", fmt::join(values, ","));
}

} // namespace rmqha::erlang
