#pragma once

#include <string>

namespace rmqha::config {

/// TOML or JSON as editors, PowerShell and web pages leave it, made plain: UTF-8 without a byte-order mark, and with
/// ordinary spaces for the no-break spaces outside of strings. Line numbers stay. Pure.
std::string plain_document(std::string text);

} // namespace rmqha::config
