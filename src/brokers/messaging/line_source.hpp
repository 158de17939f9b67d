#pragma once

#include "messaging/source.hpp"

#include <functional>
#include <memory>
#include <string>

namespace rmqha::messaging {

struct LineSourceOptions {
    std::size_t limit = 0; ///< most bytes of a line
    /// Told once what is left out of the messages, in words, when something is; may be null.
    std::function<void(std::string const&)> tell_form = {};
    std::function<void()> on_unfinished = {}; ///< see RecordSourceOptions
};
/// One message for each line of text of `fd`, as make_record_source() has it for any bytes. How the file was saved is
/// no part of the messages: see LineForm.
std::unique_ptr<Source> make_line_source(base::Fd fd, Message prototype, LineSourceOptions options);

} // namespace rmqha::messaging
