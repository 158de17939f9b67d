#include "erlang/eval.hpp"
#include "recover/census.hpp"

#include <array>

namespace rmqha::recover {
std::vector<std::string> census_command(std::vector<std::string> const& nodes, CensusDepth depth)
{
    constexpr std::array k_depths{"states", "inventory", "positions"};
    return erlang::eval_command(erlang::k_census, {nodes.empty() ? "running" : erlang::list(nodes),
                                                   k_depths.at(static_cast<std::size_t>(depth))});
}

} // namespace rmqha::recover
