#pragma once

#include "management/answer.hpp"

#include <optional>

namespace rmqha::management {

/// What kept `result` from being an answer: a fault, or any status but 200 (and `also_fine`). Nothing when it is one.
std::optional<Problem> problem_in(http::Result const& result, int also_fine = 200);

/// The broker's answer to a GET of `path` that the user's tags forbid; nothing if they may allow it. Such a request is
/// not sent, since the broker logs each as a denial. Without its `version`, the broker counts as the newest.
std::optional<http::Response> denial_of(Whoami const& user, std::string_view path, std::string_view version = {});

} // namespace rmqha::management
