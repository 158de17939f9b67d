#pragma once

#include <string>
#include <string_view>

namespace rmqha::deploy {

/// Names go into files of several formats, into paths and into host names: lower-case letters, digits and hyphens, and
/// what `more` has. Throws Error(usage) naming `what`.
void require_name(std::string const& what, std::string const& text, std::string_view more = "");

} // namespace rmqha::deploy
