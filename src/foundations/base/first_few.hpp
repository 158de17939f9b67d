#pragma once

#include "base/units.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace rmqha::base {

/// "a, b and 1,200 more".
inline std::string first_few(std::vector<std::string> const& names, std::size_t most)
{
    std::string text;
    for (std::size_t index = 0; index < std::min(names.size(), most); ++index) {
        text += (index == 0 ? "" : ", ") + names[index];
    }
    return names.size() > most ? text + " and " + format_count(names.size() - most) + " more" : text;
}

} // namespace rmqha::base
