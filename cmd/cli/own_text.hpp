#pragma once

#include "base/file.hpp"

#include <filesystem>
#include <optional>
#include <string>

namespace rmqha::cmd {

class Context;

/// The text of the user's own configuration file, which nobody else changes as long as this is there.
struct OwnText {
    explicit OwnText(Context& context);

    std::filesystem::path path;
    std::optional<base::FileLock> lock;
    std::string text;
};

} // namespace rmqha::cmd
