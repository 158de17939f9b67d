#pragma once

#include "recover/inventory.hpp"
#include "support/cluster_model.hpp"

// The real decisions of `failover recover` on the model, and a user who does what they print.
namespace rmqha::test::model {

/// A command line. Has no padding.
struct Request {
    Set node{};
    Set lost{};
    bool cluster = false;
    bool force_boot = false;
    bool replace = false;

    bool operator==(Request const&) const = default;
};
Request request_in(std::string_view arguments);

/// All that the future depends on.
struct Simulation {
    Cluster cluster;
    Request request;
    recover::Tried tried{};
    recover::Inventory inventory{};

    std::string key() const;

    /// Carries out one decision, and describes it in `trace`, if that is not null. Returns false at the end, when the
    /// whole cluster has recovered. `mishaps`, if not null, gets what would be left after a kill or a failure at each
    /// command. Throws Violation.
    bool advance(std::vector<Simulation>* mishaps, std::string* trace);
};

} // namespace rmqha::test::model
