#pragma once

#include "policy/pattern.hpp"
#include "topology/model.hpp"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace rmqha::session {
class Session;
}

namespace rmqha::transfer {

/// The exchanges that are bound to a queue, as far as a message can go through one to that queue alone. Asks the
/// management API for each exchange when it is first needed; without an answer, it is of no use. Not thread-safe.
class Inflows {
public:
    /// `may_publish` is asked once for each exchange that would serve.
    Inflows(session::Session& session, std::string queue, std::function<bool(std::string const&)> may_publish);

    /// One that routes this key to the queue and to no other, `own` if that does; null if there is none.
    std::string const* exchange_for(std::string const& own, std::string const& routing_key);

    /// The queue in which a standby's link takes its copies, if the default exchange would pass it by; else empty.
    std::string const& buffer() const { return m_buffer; }
    /// Whether the queue has a standby's inlet, and the user may publish to it.
    bool may_use_inlet();

private:
    struct Inflow {
        std::optional<std::unique_ptr<topology::Model const>> model{}; ///< of this exchange alone; null: of no use
        std::optional<bool> permitted{};
        std::optional<policy::Pattern> keys{}; ///< that a topic permission allows
    };

    bool serves(std::string const& exchange, Inflow& inflow, std::string const& routing_key);
    std::unique_ptr<topology::Model const> model_of(std::string const& exchange);

    session::Session& m_session;
    std::string m_queue;
    std::function<bool(std::string const&)> m_may_publish;
    std::map<std::string, Inflow> m_inflows; ///< by exchange
    std::string m_buffer;
    std::optional<bool> m_inlet_permitted;
    // The last question, which the next message is likely to repeat.
    std::optional<std::pair<std::string, std::string>> m_asked;
    std::string const* m_answer = nullptr;
};

} // namespace rmqha::transfer
