#pragma once

#include <string>
#include <vector>

namespace rmqha::deploy {

struct Zone {
    std::string name;
    int nodes = 0;
};

/// As evenly as can be, the first zones first.
std::vector<Zone> spread(int nodes, std::vector<std::string> const& zones);

/// What a cluster of so many nodes survives, in a sentence or two.
std::string survival(int nodes);
/// The same of one that is spread over several zones: which of them it can lose.
std::string survival(std::vector<Zone> const& zones);

} // namespace rmqha::deploy
