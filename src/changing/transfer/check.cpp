#include "transfer/check.hpp"

#include "transfer/fingerprints.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

Checked check_queue(Side target, messaging::ConsumeOptions options, std::vector<std::uint64_t> expected)
{
    Fingerprints missing(std::move(expected));
    Checked checked;
    options.rereads_kept = true;
    options.encoded_properties = true;
    options.prefetch = 0; // what is kept takes places for good
    messaging::Consumer consumer(
        target.connector, options, [](std::string const& /*text*/) {}, target.stop, target.clock);
    auto const take = [&](amqp::Delivery const& delivery) {
        missing.remove(fingerprint(delivery.routing_key, delivery.encoded_properties, delivery.body));
        ++checked.read;
        checked.most_returns = std::max(checked.most_returns, returns_of(delivery.encoded_properties));
    };
    auto const wants_more = [&] { return options.count || missing.size() > 0; }; // with publishers, it is never idle
    messaging::SinkHandler handler({.take = take, .flush = wants_more}, messaging::Outcome::keep);
    consumer.run(handler);
    checked.missing = missing.size();
    return checked;
}

} // namespace rmqha::transfer
