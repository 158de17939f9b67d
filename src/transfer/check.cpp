#include "transfer/check.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

namespace rmqha::transfer {

Checked check_queue(Side target, messaging::ConsumeOptions options, std::vector<std::uint64_t> const& expected)
{
    std::unordered_map<std::uint64_t, std::uint64_t> missing;
    for (auto const one : expected) {
        ++missing[one];
    }
    Checked checked{.missing = expected.size()};
    options.encoded_properties = true;
    options.prefetch = 0; // what is kept takes places for good
    messaging::Consumer consumer(
        target.connector, options, [](std::string const& /*text*/) {}, target.stop);
    auto const take = [&](amqp::Delivery const& delivery) {
        auto const found = missing.find(fingerprint(delivery.routing_key, delivery.encoded_properties, delivery.body));
        if (found != missing.end() && found->second > 0) {
            --found->second;
            --checked.missing;
        }
        checked.most_returns = std::max(checked.most_returns, returns_of(delivery.encoded_properties));
    };
    messaging::SinkHandler handler({.take = take, .flush = [] { return true; }}, messaging::Outcome::keep);
    consumer.run(handler);
    return checked;
}

} // namespace rmqha::transfer
