#pragma once

namespace rmqha::output {

/// How a page or table is laid out.
struct Layout {
    int width = 80; ///< columns
    bool color = false;
    bool verbose = false; ///< equal rows are not summed up
};

} // namespace rmqha::output
