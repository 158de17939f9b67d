#include "site/receipts.hpp"

#include "amqp/property_list.hpp"
#include "output/console.hpp"
#include "site/names.hpp"
#include "site/site.hpp"
#include "transfer/scan.hpp"

#include <fmt/ranges.h>

#include <charconv>
#include <ranges>

namespace rmqha::site {
namespace {

constexpr std::size_t k_batch_size = 1000;
constexpr int k_receipt_digits = 16;

} // namespace

std::uint64_t receipt_of(std::string const& queue, std::string const& routing_key, amqp::Delivery const& delivery)
{
    auto const properties = amqp::decoded(delivery.encoded_properties);
    auto receipt = base::digest(delivery.body);
    for (auto const& part :
         {queue, routing_key, properties.message_id.value_or(""), properties.correlation_id.value_or(""),
          std::to_string(properties.timestamp.value_or(0))}) {
        receipt = base::digest(part, receipt);
    }
    return receipt;
}

void start_receipts(Site& site, std::string const& vhost)
{
    try {
        delete_receipts(site, vhost);
        site.declare_quorum_queue(vhost, k_receipts);
        site.call(vhost, [](amqp::Channel& channel, base::TimePoint deadline) {
            channel.declare_exchange({.name = k_receipts, .type = "fanout", .auto_delete = true}, deadline);
            channel.bind_queue({.source = k_receipts, .destination = k_receipts}, deadline);
        });
    } catch (base::Error const& error) {
        site.session().console.warn_incomplete(
            fmt::format("the rejoin will take the delivered messages for undelivered: {}", error.what()));
    }
}

bool has_receipts(Site& site, std::string const& vhost)
{
    return site.queue_state(vhost, k_receipts).has_value();
}

transfer::Fingerprints read_receipts(Site& site, std::string const& vhost)
{
    std::vector<std::uint64_t> receipts;
    auto const take = [&](transfer::MessageView const& message) {
        for (auto const digits : message.delivery().body | std::views::chunk(k_receipt_digits)) {
            std::from_chars(digits.data(), digits.data() + digits.size(), receipts.emplace_back(), 16);
        }
    };
    transfer::Scan(site.session(vhost), {.queue = k_receipts, .command = site.command()}).run({take, [&] {
                                                                                                   receipts.clear();
                                                                                               }});
    return transfer::Fingerprints(std::move(receipts));
}

void delete_receipts(Site& site, std::string const& vhost)
{
    if (has_receipts(site, vhost)) {
        site.try_delete_queue(vhost, k_receipts);
    }
}

ReceiptWriter::ReceiptWriter(Site& site, std::string vhost) : m_site(site), m_vhost(std::move(vhost)) {}

void ReceiptWriter::add(std::uint64_t receipt)
{
    m_batch.push_back(receipt);
    if (m_batch.size() == k_batch_size) {
        flush();
    }
}

void ReceiptWriter::flush()
{
    auto const body = fmt::format("{:016x}", fmt::join(m_batch, ""));
    m_batch.clear();
    if (body.empty() || m_has_failed) {
        return;
    }
    try {
        m_site.call(m_vhost, [&](amqp::Channel& channel, base::TimePoint deadline) {
            channel.publish(
                {.exchange = k_receipts, .routing_key = "", .properties = {.delivery_mode = 2}, .body = body});
            channel.declare_exchange({.name = k_receipts, .passive = true},
                                     deadline); // sends it, and reports a refusal
        });
    } catch (base::Error const& error) {
        m_has_failed = true;
        m_site.session().console.warn_incomplete(
            fmt::format("the rejoin will take some delivered messages for undelivered: {}", error.what()));
    }
}

} // namespace rmqha::site
