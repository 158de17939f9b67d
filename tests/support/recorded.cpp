#include "support/recorded.hpp"

#include <fstream>
#include <iterator>
#include <stdexcept>

namespace rmqha::test {

std::string recorded(std::string const& name)
{
    std::ifstream file(std::string(RMQHA_TEST_DATA) + "/management/" + name);
    if (!file) {
        throw std::runtime_error("no recorded answer " + name);
    }
    return {std::istreambuf_iterator<char>(file), {}};
}

std::string tool_output(std::string const& name)
{
    return recorded("../discovery/" + name);
}

std::filesystem::path recorded_log(std::string const& name)
{
    return std::filesystem::path(RMQHA_TEST_DATA) / "logs" / name;
}

std::filesystem::path shared_file(std::string const& name)
{
    return std::filesystem::path(RMQHA_TEST_DATA) / "../../share" / name;
}

} // namespace rmqha::test
