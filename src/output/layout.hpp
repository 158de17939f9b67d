#pragma once

namespace rmqha::output {

/// How a page or table is laid out.
struct Layout {
    int width = 80; ///< columns
    bool color = false;
};

} // namespace rmqha::output
