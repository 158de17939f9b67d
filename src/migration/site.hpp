#pragma once

#include "management/types.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::migration {

/// How an exchange routes to a queue, or to another exchange.
struct Binding {
    std::string exchange;
    std::string routing_key;
    std::string arguments = "{}"; ///< a JSON object
    std::string key{};            ///< what the management API calls it

    bool operator==(Binding const&) const = default;
};

/// A queue that is there.
struct FoundQueue {
    std::string type;
    management::PolicyDefinition arguments;
};

/// The vhost that queues are migrated in. All calls may be repeated; they throw base::Error and Interrupted.
class Site {
public:
    Site() = default;
    Site(Site const&) = delete;
    Site& operator=(Site const&) = delete;
    virtual ~Site() = default;

    virtual std::optional<FoundQueue> find(std::string const& queue) = 0; ///< as it is now
    virtual void declare(std::string const& queue, management::PolicyDefinition const& arguments) = 0;
    /// False: it still has messages or consumers, and is still there.
    virtual bool remove_unused(std::string const& queue) = 0;

    virtual std::vector<Binding> bindings(std::string const& queue) = 0; ///< but for the default exchange's
    virtual void bind(std::string const& queue, Binding const& binding) = 0;
    virtual void unbind(std::string const& queue, Binding const& binding) = 0;
    /// The definition of an exchange as a JSON object; empty for one that every vhost has.
    virtual std::string exchange(std::string const& name) = 0;
    virtual void declare_exchange(std::string const& name, std::string const& definition) = 0;
    virtual std::vector<Binding> exchange_bindings(std::string const& name) = 0; ///< from other exchanges to it
    virtual void bind_exchange(std::string const& name, Binding const& binding) = 0;

    /// Until `from` is empty.
    virtual void move(std::string const& from, std::string const& to) = 0;
};

} // namespace rmqha::migration
