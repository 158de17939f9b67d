#include "base/last_line.hpp"

namespace rmqha::base {

std::string last_line(std::string text)
{
    while (!text.empty() && (text.back() == '\n' || text.back() == '\r' || text.back() == '.')) {
        text.pop_back();
    }
    return text.substr(text.find_last_of('\n') + 1); // all of it when there is none
}

} // namespace rmqha::base
