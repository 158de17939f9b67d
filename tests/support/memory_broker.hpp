#pragma once

#include "amqp/message.hpp"
#include "session/network.hpp"
#include "support/manual_clock.hpp"

#include <nlohmann/json.hpp>

#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::test {

struct StoredMessage {
    std::string body;
    std::string routing_key{};
    amqp::Properties properties{};
    std::int64_t returns = 0; ///< how often it was given back
};

struct MemoryQueue {
    std::string type = "classic";
    nlohmann::json arguments = nlohmann::json::object();
    std::deque<StoredMessage> ready{};
    std::vector<StoredMessage> held{};     ///< by an application that has got them with basic.get
    std::vector<StoredMessage> withheld{}; ///< delayed retries; in a stream, compressed batches
    bool is_slow = false;                  ///< a passive declare says that it is empty
    bool is_full = false;                  ///< it refuses every message

    std::size_t consumers = 0;
    std::size_t unacknowledged = 0; ///< by the channels of the broker
    nlohmann::json last_tick = {{"messages", 0}, {"messages_ready", 0}, {"messages_unacknowledged", 0}};
};

/// What goes wrong with one request.
struct Mishap {
    enum class Kind { error, refusal, not_found, silence, lost_answer, missing_field };

    std::size_t request = 0; ///< its place among all requests
    Kind kind = Kind::error;
    bool lasts = false; ///< later requests of the same kind and object fare the same
    std::string field{};
};

/// One node with the vhost "/", which keeps messages as RabbitMQ does: quorum queues and streams report their length
/// every 5 s of `clock`, quorum queues drop at their delivery limit, and policies drop at once. Thread-safe while a
/// command runs; the test may use the members before, after, and while a question is asked.
class MemoryBroker final : public session::Network {
public:
    struct Request {
        std::string label;              ///< "GET /api/whoami", "declare q"
        std::set<std::string> fields{}; ///< of the answer
    };
    struct Binding {
        std::string exchange;
        std::string queue;
        std::string key;

        auto operator<=>(Binding const&) const = default;
    };

    std::string version = "4.2.5";
    ManualClock clock{/*after_others=*/true};
    std::map<std::string, MemoryQueue> queues;
    std::map<std::string, std::string> exchanges; ///< their types
    std::set<Binding> bindings;
    nlohmann::json policies = nlohmann::json::array();
    std::map<std::string, int> stale_declares; ///< by queue: so many declares still meet the one that was deleted
    std::optional<Mishap> mishap;
    std::vector<Request> requests;
    std::function<void(std::string const& label)> before_request;
    std::recursive_mutex mutex;

    std::unique_ptr<http::Transport> make_transport() override;
    client::Dial make_dial(config::Settings const& settings, base::Credentials const& credentials,
                           std::string const& command) override;

    /// Lets the queues report, if that is due. Call it before changing one.
    void catch_up();
    /// Records a request, and returns what goes wrong with it.
    std::optional<Mishap> begin_request(std::string const& label);
    /// Of the argument x-KEY, or else of a policy whose pattern names just this queue; null without one.
    nlohmann::json setting(std::string const& queue, std::string const& key) const;
    /// The bodies in all queues.
    std::multiset<std::string> bodies() const;

private:
    base::TimePoint m_next_tick{};
};

} // namespace rmqha::test
