#pragma once

#include "runner/container_pod.hpp"
#include "runner/stateful_set.hpp"

#include <string_view>

// What kubectl prints of a StatefulSet and its objects. All of it is pure.
namespace rmqha::runner {

/// "mq" for the pod mq-2; empty for a name without an ordinal.
std::string set_name_of(std::string const& pod);

/// The labels of its pods, for `kubectl get --selector`. Empty if the text is no StatefulSet.
std::string selector_of(std::string_view set);

/// What `kubectl get -o json` has printed.
struct SetListing {
    std::string set;
    std::string pods;
    std::string others; ///< all claims and Services of the namespace: a claim that was made by hand may have no labels
    std::chrono::system_clock::time_point now;
};

/// Without StatefulSet::kubectl.
StatefulSet read_stateful_set(SetListing const& listing, PodLayout const& layout);

} // namespace rmqha::runner
