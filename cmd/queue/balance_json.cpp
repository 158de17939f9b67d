#include "cmd/queue/balance_json.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::cmd {

nlohmann::ordered_json balance_json(std::optional<flow::Balance> const& balance, flow::Queue const& queue)
{
    using Json = nlohmann::ordered_json;
    if (!balance) {
        return nullptr;
    }
    auto const counted = [&](std::uint64_t count, bool is_counted) {
        return is_counted || count > 0 ? Json(count) : Json();
    };
    bool const counts_losses = balance->counts_losses && balance->counts_consumers;
    return {{"window_ms", std::chrono::milliseconds(balance->window).count()},
            {"published", balance->published},
            {"arrived", counted(balance->arrived, balance->counts_losses)},
            {"acknowledged", counted(balance->acknowledged, balance->counts_consumers)},
            {"auto_acknowledged", counted(balance->auto_acknowledged, balance->counts_consumers)},
            {"redelivered", counted(balance->redelivered, balance->counts_consumers)},
            {"ready", queue.ready},
            {"held", queue.unacknowledged},
            {"delayed", queue.delayed},
            {"dead_letters_waiting", queue.dead_letters},
            {"dead_lettered", counted(balance->dead_lettered, counts_losses)},
            {"dropped", counted(balance->dropped, counts_losses)},
            {"refused", counted(balance->refused, counts_losses)},
            {"unaccounted", counted(balance->unaccounted, counts_losses)}};
}

} // namespace rmqha::cmd
