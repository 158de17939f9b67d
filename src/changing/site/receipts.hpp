#pragma once

#include "amqp/message.hpp"
#include "transfer/fingerprints.hpp"

#include <string>
#include <vector>

// A receipt is the fingerprint of a copy that was delivered after a disaster. They wait in a queue of each vhost at the
// new active site, until the rejoin has compared them with the messages of the lost one.
namespace rmqha::site {

class Site;

/// Of what the way to the standby leaves unchanged: the routing key, body, IDs and timestamp. Pure.
std::uint64_t receipt_of(std::string const& queue, std::string const& routing_key, amqp::Delivery const& delivery);

/// Leaves the vhost with an empty queue for them. A failure is only reported: it must not hold up a switch.
void start_receipts(Site& site, std::string const& vhost);

// These throw Error.

bool has_receipts(Site& site, std::string const& vhost);
transfer::Fingerprints read_receipts(Site& site, std::string const& vhost);
void delete_receipts(Site& site, std::string const& vhost);

/// Stores receipts in batches. A failure is only reported; a lost receipt makes its message look undelivered.
class ReceiptWriter {
public:
    ReceiptWriter(Site& site, std::string vhost);

    void add(std::uint64_t receipt);
    void flush();

private:
    Site& m_site;
    std::string m_vhost;
    std::vector<std::uint64_t> m_batch;
    bool m_has_failed = false;
};

} // namespace rmqha::site
