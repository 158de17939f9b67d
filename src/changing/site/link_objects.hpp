#pragma once

#include "site/links.hpp"

namespace rmqha::site {

// Internal to src/site.

/// The queues, exchanges, bindings and policies that one site needs in a vhost.
struct LinkObjects {
    template <typename Object>
    struct Wanted {
        Object object;
        Stage stage = Stage::declare;
        std::string queue{}; ///< the application's
    };

    std::vector<Wanted<topology::Queue>> queues{};
    std::vector<Wanted<topology::Exchange>> exchanges{};
    std::vector<Wanted<topology::Binding>> bindings{};
    std::vector<Wanted<management::Policy>> policies{};
};

/// Pure.
LinkObjects link_objects(LinkQuestion const& question, Slot slot, std::string const& vhost);

/// The value of the federation-upstream parameter, as JSON. Pure.
std::string upstream_json(LinkQuestion const& question, Slot slot, std::string const& vhost);

/// A link user reaches no queue or exchange of an application.
Permission link_permission(std::string const& vhost);

} // namespace rmqha::site
