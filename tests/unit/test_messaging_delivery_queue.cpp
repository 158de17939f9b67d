#include "messaging/delivery_queue.hpp"
#include "support/catch.hpp"

#include <random>

TEST_CASE("deliveries leave the ring in their order while it wraps and grows")
{
    std::mt19937 random(7); // NOLINT(cert-msc32-c,cert-msc51-cpp)
    rmqha::messaging::DeliveryQueue queue;
    std::uint64_t pushed = 0;
    std::uint64_t popped = 0;
    while (pushed < 2000) {
        if (queue.empty() || random() % 5 < 3) {
            ++pushed;
            queue.push_back({.delivery_tag = pushed, .body = std::string(pushed, 'x')});
        } else {
            REQUIRE(queue.front().delivery_tag == ++popped);
            REQUIRE(queue.front().body.size() == popped);
            queue.pop_front();
        }
        REQUIRE(queue.size() == pushed - popped);
    }
}
