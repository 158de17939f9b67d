#pragma once

#include "erlang/eval.hpp"
#include "runner/runner.hpp"
#include "site/coverage.hpp"

#include <functional>
#include <memory>

namespace rmqha::session {
class Session;
}

namespace rmqha::site {

class Site;

// extra_bcc is an option of a queue inside the broker: what is routed to the queue, even by the default exchange, also
// goes to a second one. It is no public interface, and only `rabbitmqctl eval` sets it.

struct Hosts {
    std::unique_ptr<runner::Runner> runner;
    std::vector<std::string> nodes;
};

/// The way to the hosts of a site's nodes.
using HostsOf = std::function<Hosts(session::Session&)>;

/// The binding that shows that a queue passes its messages on to the buffer for this cluster. Pure.
topology::Binding extra_bcc_mark(std::string const& queue, std::string const& downstream_cluster);
bool has_extra_bcc(topology::Model const& model, std::string const& queue);

/// Runs on the host of one node of a site. Methods throw Error.
class ExtraBcc {
public:
    /// Finds a node whose host answers.
    ExtraBcc(Site& site, HostsOf const& hosts_of);

    /// Returns once a message for a scratch queue has arrived in a second one, exactly once.
    void try_out(std::string const& vhost);

    struct Targets {
        std::string vhost;
        std::vector<std::string> queues;
        std::string prefix; ///< the second queue of each is PREFIX link_name(QUEUE) SUFFIX
        std::string suffix{};
    };

    /// Also clears the option of all other queues where it begins with the prefix, and reads both back.
    void set(Targets const& targets);

private:
    std::string evaluate(erlang::Script script, std::vector<std::string> const& arguments);

    Site& m_site;
    Hosts m_hosts;
    std::string m_node;
};

} // namespace rmqha::site
