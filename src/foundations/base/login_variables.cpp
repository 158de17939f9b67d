#include "base/login_variables.hpp"

#include "base/file.hpp"

#include <algorithm>
#include <array>

namespace rmqha::base {

namespace {

constexpr std::array<char const*, 4> k_names{"RMQHA_PASSWORD", "RMQHA_URI", "AMQP_URL", "RMQHA_VIA"};

} // namespace

bool holds_login(std::string_view name)
{
    return std::ranges::contains(k_names, name);
}

std::vector<std::string> login_variables()
{
    std::vector<std::string> variables;
    for (auto const* const name : k_names) {
        if (auto const value = environment(name)) {
            variables.push_back(std::string(name) + "=" + *value);
        }
    }
    return variables;
}

} // namespace rmqha::base
