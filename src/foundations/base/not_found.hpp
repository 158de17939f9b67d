#pragma once

#include "base/error.hpp"

namespace rmqha::base {

/// The object that a command names is known not to exist. What could not be seen is an ordinary Error.
class NotFound : public Error {
public:
    using Error::Error;
};

} // namespace rmqha::base
