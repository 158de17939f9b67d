#pragma once

#include "base/told.hpp"
#include "procedure/procedure.hpp"
#include "recover/facts.hpp"

#include <map>
#include <string>

namespace rmqha::membership {

/// What a running node makes of the file of settings that `cluster form` has written for it.
struct RunningSettings {
    /// A value that the node has in place of the file's.
    struct Other {
        std::string value; ///< empty: none
        std::string reason;
    };

    base::Told<bool> restarted{};          ///< it has read the file at its boot, as it is now
    std::map<std::string, Other> others{}; ///< by key
    std::string problem{};                 ///< why the node could not be asked
};

/// `text`: of that file. Throws Interrupted.
RunningSettings ask_for_running_settings(recover::Node const& node, std::string const& text,
                                         procedure::World const& world);

} // namespace rmqha::membership
