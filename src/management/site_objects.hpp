#pragma once

#include <string_view>

namespace rmqha::management {

/// The name of what `rmqha site` declares on a broker, or the part of that name before a dot.
inline constexpr char const* k_site_name = "rmqha.site";

/// Whether `rmqha site` manages the queue, exchange, policy, parameter or user of this name.
inline bool is_site_object(std::string_view name)
{
    constexpr std::string_view k_name = k_site_name;
    return name.starts_with(k_name) && (name.size() == k_name.size() || name[k_name.size()] == '.');
}

/// Also true of the buffers, which the federation plugin names.
inline bool is_site_queue(std::string_view name)
{
    constexpr std::string_view k_plugin = "federation: ";
    return is_site_object(name.substr(name.starts_with(k_plugin) ? k_plugin.size() : 0));
}

} // namespace rmqha::management
