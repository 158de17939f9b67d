#include "base/address.hpp"

#include <arpa/inet.h>

#include <array>

namespace rmqha::base {

int ip_version(std::string const& text)
{
    std::array<char, sizeof(in6_addr)> binary{};
    return inet_pton(AF_INET, text.c_str(), binary.data()) == 1    ? 4
           : inet_pton(AF_INET6, text.c_str(), binary.data()) == 1 ? 6
                                                                   : 0;
}

} // namespace rmqha::base
