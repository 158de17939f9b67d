#pragma once

#include <array>
#include <string>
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

/// Leads to this queue, and to the link that copies its messages.
inline std::string inlet_exchange(std::string const& queue)
{
    return "rmqha.site.to." + queue;
}

/// Begins the key of a second binding from the inlet, which shows that the queue has extra_bcc. No API reports that
/// option, and both end when the queue is deleted.
inline constexpr std::string_view k_extra_bcc_mark = "extra_bcc ";
/// The releases on which extra_bcc was tested.
inline constexpr std::array<std::string_view, 5> k_extra_bcc_series{"3.13", "4.1", "4.2", "4.3", "4.4"};

} // namespace rmqha::management
