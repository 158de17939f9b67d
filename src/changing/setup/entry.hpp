#pragma once

#include "setup/form.hpp"
#include "setup/setup.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace rmqha::setup {

/// How entries of a file are read.
struct EntryOptions {
    std::string folder{};       ///< what password files are relative to
    std::string vhost = "/";    ///< of entries that name none; empty: they must
    bool patterns = true;       ///< "*" in the name of a vhost stands for any text
    bool strict = true;         ///< unknown members are refused, else noted
    bool definitions = false;   ///< exported by RabbitMQ, which has more members than we read
    bool checks_values = false; ///< words, and arguments of queues; not those that a broker has already taken
};

/// One entry of a list. What is passed over comes into `notes`. Throws Error(data) beginning with `place`.
Wanted read_entry(nlohmann::json entry, Form const& form, std::string const& place, EntryOptions const& options,
                  std::vector<std::string>& notes);

/// The pattern of policies for a name in which "*" stands for any text, and "\*" for itself; nothing when there is no
/// "*" in it. `name` loses the "\".
std::optional<std::string> pattern_in(std::string& name);

} // namespace rmqha::setup
