#include "base/error.hpp"

namespace rmqha::base {

Error::Error(ExitCode code, std::string const& message, Advice hint)
    : std::runtime_error(message), m_code(code), m_hint(std::move(hint))
{
}

Error Error::at_unreached(std::string address) &&
{
    m_unreached = std::move(address);
    return std::move(*this);
}

} // namespace rmqha::base
