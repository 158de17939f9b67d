#include "config/home_path.hpp"

#include "base/file.hpp"

namespace rmqha::config {

std::string with_home(std::string const& path)
{
    auto const home = path.starts_with("~/") ? base::environment("HOME") : std::nullopt;
    return home ? *home + path.substr(1) : path;
}

} // namespace rmqha::config
