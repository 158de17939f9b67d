#pragma once

#include "session/management.hpp"
#include "setup/plan.hpp"
#include "setup/plugins.hpp"
#include "setup/steps.hpp"

#include <string>

namespace rmqha::setup {

/// For a plan; what changes a cluster gets time of its own for each request.
inline constexpr base::milliseconds k_setup_time = std::chrono::minutes(1);

/// What a cluster is set up with.
struct ClusterState {
    Desired setup;
    std::string version;
    std::string definitions; ///< as the broker exported them
    Abilities abilities{};   ///< for plans only, see get_abilities()
};

/// Takes the tag administrator.
ClusterState get_setup(session::Management& api);

/// What its nodes can take; what is not known is left out.
setup::Abilities get_abilities(session::Management& api);

/// Messages and clients, to say what deletions would hit; what is not known is left out.
setup::Usage get_usage(session::Management& api);

/// By what the broker deletes those bindings with arguments that the plan deletes.
setup::BindingKeys get_binding_keys(session::Management& api, Plan const& plan);

} // namespace rmqha::setup
