#include "config/option_file.hpp"

#include "base/error.hpp"
#include "base/file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::config {

std::string read_option_file(std::string const& option, std::string const& path)
{
    auto content = base::read_file(path);
    if (!content) {
        throw base::Error(base::ExitCode::config, fmt::format("{}: no such file \"{}\"", option, path),
                          "Give an existing, readable file.");
    }
    return std::move(*content);
}

std::string read_token(std::string const& option, std::string const& path)
{
    auto token = read_option_file(option, path);
    token.erase(token.find_last_not_of(" \t\r\n") + 1);
    bool const fit = std::all_of(token.begin(), token.end(), [](unsigned char c) { return c > ' ' && c < 0x7f; });
    if (token.empty() || !fit) {
        throw base::Error(
            base::ExitCode::config,
            fmt::format("{}: \"{}\" {}", option, path, token.empty() ? "is empty" : "is not a token"),
            "The file must hold one line without spaces, such as the output of \"openssl rand -hex 32\".");
    }
    return token;
}

} // namespace rmqha::config
