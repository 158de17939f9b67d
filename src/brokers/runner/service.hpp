#pragma once

#include "runner/host_places.hpp"
#include "runner/make.hpp"

#include <memory>
#include <string>

namespace rmqha::runner {

/// What starts and stops a node on its host, and knows its process. Thread-safe; throws as a Runner does.
class Service {
public:
    Service() = default;
    Service(Service const&) = delete;
    Service& operator=(Service const&) = delete;
    virtual ~Service() = default;

    virtual void act(std::string const& node, Act act, base::TimePoint deadline, base::Stop const& stop) const = 0;
    virtual Status status(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const = 0;
    /// What a person would type here for it.
    virtual std::string describe(std::string const& node, Act act) const = 0;
};

/// systemd, or the user's own commands where there are any. Throws Error(usage) when those are of no use.
/// `access` and `places` must outlive it.
std::unique_ptr<Service> make_service(config::RunnerSettings const& settings, OwnCommands const& own,
                                      HostAccess const& access, HostPlaces& places);

} // namespace rmqha::runner
