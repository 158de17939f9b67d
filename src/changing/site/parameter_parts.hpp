#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

// From RabbitMQ 4.4.1 on, a global parameter holds at most 128 KiB. A larger value is kept in parts with names of their
// own, and a head that lists them. The head is written last, so a reader finds either the old value or the new one.
namespace rmqha::site {

struct SplitParameter {
    std::string head;                           ///< a small value is its own head
    std::map<std::string, std::string> parts{}; ///< by name
};

/// `json` is an object. A head also has those of its members that are no lists. Pure.
SplitParameter split_parameter(std::string const& name, std::string const& json);

/// In their order; none for a value that is whole. Pure.
std::vector<std::string> parts_named_in(std::string const& head);

/// Nothing if a part is missing.
std::optional<std::string> joined_parts(std::vector<std::string> const& names,
                                        std::function<std::optional<std::string>(std::string const&)> const& read);

} // namespace rmqha::site
