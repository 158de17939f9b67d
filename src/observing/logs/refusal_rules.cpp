// Why the broker refuses clients.
#include "base/advice.hpp"
#include "base/certificate_remedies.hpp"
#include "logs/cause_rules.hpp"
#include "logs/refusals.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace rmqha::logs {
namespace {

constexpr std::uint64_t k_persistent = 10; ///< times, for what also happens in the normal course of things

struct Reason {
    std::array<std::string_view, 3> marks; ///< any of them is in the broker's text
    std::string_view summary;
    base::Advice remedy;
    Certainty certainty = Certainty::certain; ///< only where the broker's text allows no other reading
};

/// The first that fits counts; the last fits all.
std::array const k_reasons{
    Reason{{"inequivalent arg"},
           "clients declare a queue or exchange differently from the one that exists",
           "make the clients declare it with the same arguments, or passively. To change the type of a queue: " +
               base::command("rmqha queue migrate")},
    Reason{{"exchange type"},
           "clients declare an exchange of a type that the broker does not have",
           "enable the plugin for that type on all nodes, in a build for this release of RabbitMQ"},
    Reason{{"is larger than"},
           "clients publish messages that are too large",
           "raise max_message_size in rabbitmq.conf (16 MiB by default from RabbitMQ 4.0), or send smaller messages"},
    Reason{{"unknown delivery tag"},
           "consumers acknowledge a message twice, on another channel, or with automatic acknowledgement on",
           "acknowledge each message once, on the channel that delivered it, and not after a reconnect"},
    Reason{{"is deprecated", "transient_nonexcl_queues"},
           "clients use a deprecated feature that this release denies",
           "upgrade these clients, or permit the feature for now: deprecated_features.permit.NAME = true in "
           "rabbitmq.conf"},
    Reason{{"global qos"},
           "consumers set a global prefetch, which quorum queues and streams do not support",
           "have them set the prefetch for each consumer"},
    Reason{{"limit (", "maximum allowed", "queue limit in "},
           "a limit of a vhost, user or node is reached",
           base::advice("see who takes the connections or queues: {}; then close them, or raise the limit",
                        base::command("rmqha monitor usage"))},
    Reason{{"' is down"},
           "a vhost is down on a node",
           "find out why, and start it again: " + base::command("rmqha failover recover --cluster")},
    Reason{{"access to vhost", "refused for user", "HTTP access denied"},
           "users lack a permission or a tag",
           "grant what they need, or correct their user name and vhost; to see what they have: " +
               base::command("rmqha setup list permissions")},
    Reason{{"resource_locked", "in exclusive use"},
           "clients use a queue that is exclusive to another connection or consumer",
           "give each client a queue of its own, or wait until the old connection has closed: " +
               base::command("rmqha client list")},
    Reason{{"not_found: no queue", "not_found: no exchange"},
           "clients use a queue or exchange that does not exist",
           "declare it before these clients start, or correct their name and vhost"},
    Reason{{" not found", "' does not exist"},
           "clients ask for a vhost that does not exist",
           "create it, or correct their URI: the default vhost is written %2F"},
    Reason{{"without TLS"},
           "clients speak TLS to a port that does not",
           "point them at the TLS port, usually 5671, or use amqp:// instead of amqps://"},
    Reason{{"unexpected_message", "Unexpected Message"},
           "clients speak plain AMQP to a TLS port",
           "use amqps:// in these clients, or point them at the plain port, usually 5672"},
    Reason{{"Certificate Expired, says the client"},
           "clients reject the broker's TLS certificate: it has expired",
           base::k_renew_certificate},
    Reason{{"Unknown CA, says the client"},
           "clients reject the broker's TLS certificate: it leads to no CA that they trust",
           base::k_complete_chain},
    Reason{{"Decrypt Error, says the client"},
           "clients reject the broker's TLS certificate: its key does not belong to it",
           base::k_match_key,
           Certainty::probable},
    // OpenSSL sends this alert for a wrong name, and Go for any fault.
    Reason{{"Bad Certificate, says the client"},
           "clients reject the broker's TLS certificate: it is for other host names",
           base::k_match_name,
           Certainty::probable},
    // With TLS 1.3 the broker cannot read the client's alert.
    Reason{{"bad_record_mac", "Bad Record MAC", "says the client"},
           "clients reject the broker's TLS certificate, and the log does not say why",
           "see what they object to: " + base::command("rmqha cluster tls check"),
           Certainty::probable},
    Reason{{"Certificate required"},
           "clients have no TLS certificate, and the broker requires one",
           "give them one that ssl_options.cacertfile trusts, or set ssl_options.fail_if_no_peer_cert = false"},
    Reason{
        {"TLS handshake"},
        "TLS handshakes fail: the broker does not trust the client's certificate, or they share no version or cipher",
        "check the client's certificate against ssl_options.cacertfile, and its TLS versions: " +
            base::command("rmqha cluster tls check"),
        Certainty::probable},
    Reason{{""},
           "the broker closes channels or connections of clients with an error",
           "correct what the error names in these clients"},
};

std::size_t reason_of(std::string const& text)
{
    auto const* const found = std::find_if(k_reasons.begin(), k_reasons.end() - 1, [&](Reason const& reason) {
        return std::ranges::any_of(reason.marks,
                                   [&](std::string_view mark) { return !mark.empty() && text.contains(mark); });
    });
    return static_cast<std::size_t>(found - k_reasons.begin());
}

/// A passive declaration is how a client asks whether something exists.
bool is_probe(std::string const& text)
{
    return text.starts_with("queue.declare not_found") || text.starts_with("exchange.declare not_found");
}

Cause cause_of_refusals(Case const& the_case, std::vector<Repeat const*> const& refusals, Reason const& reason)
{
    Cause cause{.code = "CLIENTS-REFUSED",
                .certainty = reason.certainty,
                .first = refusals.front()->first,
                .last = refusals.front()->last,
                .remedy = reason.remedy};
    std::set<std::string> nodes;
    std::uint64_t times = 0;
    for (auto const* const refusal : refusals) {
        cause.first = std::min(cause.first, refusal->first);
        cause.last = std::max(cause.last, refusal->last);
        times += refusal->times;
        for (auto const node : refusal->nodes) {
            nodes.insert(the_case.facts.nodes.at(node));
        }
        if (cause.evidence.size() < k_most_evidence) {
            cause.evidence.push_back(fmt::format("{}; {}, last at {}{}", refusal->text, times_text(refusal->times),
                                                 moment_text(refusal->last), clients_text(*refusal)));
        }
    }
    if (refusals.size() > k_most_evidence) {
        cause.evidence.push_back(fmt::format("and {} more like these", refusals.size() - k_most_evidence));
    }
    cause.nodes.assign(nodes.begin(), nodes.end());
    cause.summary = fmt::format("{}, {}", reason.summary, times_text(times));
    return cause;
}

} // namespace

std::string clients_text(Repeat const& refusal)
{
    constexpr std::size_t k_named = 3;
    std::vector<std::pair<Repeat::Client, std::uint64_t>> clients(refusal.clients.begin(), refusal.clients.end());
    std::ranges::stable_sort(clients, std::greater(), [](auto const& one) { return one.second; });
    std::string text;
    for (std::size_t i = 0; i < std::min(clients.size(), k_named); ++i) {
        auto const& [user, host] = clients[i].first;
        auto const named = refusal.connections.find(clients[i].first);
        text += i == 0 ? ": " : ", ";
        text += named == refusal.connections.end()
                    ? ""
                    : fmt::format("connection \"{}\" {} ", named->second, user.empty() ? "on" : "of");
        text += fmt::format("{}{}{}{}", user.empty() ? "" : fmt::format("user \"{}\"", user),
                            user.empty() || host.empty() ? "" : " on ", host,
                            clients.size() > 1 ? fmt::format(" ({})", clients[i].second) : "");
    }
    return text + (clients.size() > k_named ? ", ..." : "");
}

base::Advice remedy_for_refusal(std::string const& text)
{
    return k_reasons.at(reason_of(text)).remedy;
}

bool may_be_intended(std::string const& text)
{
    return is_probe(text) || std::ranges::any_of(std::array{"resource_locked", "in exclusive use", k_other_protocol},
                                                 [&](char const* mark) { return text.contains(mark); });
}

Causes logins_refused(Case const& the_case)
{
    std::vector<Repeat const*> refusals;
    std::uint64_t times = 0;
    for (auto const& refusal : the_case.facts.repeats) {
        if (refusal.kind == Kind::login_refused) {
            refusals.push_back(&refusal);
            times += refusal.times;
        }
    }
    if (times < k_persistent) { // people mistype
        return {};
    }
    auto cause = cause_of_refusals(
        the_case, refusals,
        {{},
         "logins were refused: wrong password, deleted user, or guest from another host",
         "check which client still uses an old password, and whether users were imported or a node was reset"});
    cause.code = "LOGINS-REFUSED";
    if (auto const unseeded = the_case.of({Kind::no_default_user});
        !unseeded.empty() && unseeded.front()->first <= cause.first) {
        cause.evidence.push_back(evidence_of(the_case, *unseeded.front()));
        cause.remedy = "a new node that imports definitions has only the users in them, and no default user: add "
                       "the user there. Otherwise " +
                       cause.remedy;
    }
    return {cause};
}

Causes clients_refused(Case const& the_case)
{
    std::map<std::size_t, std::vector<Repeat const*>> by_reason;
    for (auto const& refusal : the_case.facts.repeats) {
        if (refusal.kind == Kind::client_refused && (refusal.times >= k_persistent || !is_probe(refusal.text))) {
            by_reason[reason_of(refusal.text)].push_back(&refusal);
        }
    }
    Causes causes;
    for (auto const& [reason, refusals] : by_reason) {
        causes.push_back(cause_of_refusals(the_case, refusals, k_reasons.at(reason)));
    }
    return causes;
}

} // namespace rmqha::logs
