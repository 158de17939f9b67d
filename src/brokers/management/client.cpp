#include "management/client.hpp"

#include "base/error.hpp"
#include "management/answer.hpp"
#include "management/problem.hpp"
#include "management/vhost_access.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::management {
namespace {

/// whoami takes a healthy node 0.15 s even while a peer hangs (measured on 3.10.8 and 4.0.5); a hung one must not cost
/// the others their time.
constexpr base::milliseconds k_patience = std::chrono::seconds(2);
/// The broker's own slowest answers, given while a peer hangs, take 60 s: who says nothing for longer never will, and a
/// command without a deadline would wait for ever.
constexpr base::milliseconds k_longest = std::chrono::seconds(65);

/// Without a name that is lost on the way the request would be about something else.
void refuse_lost_names(std::string const& path)
{
    auto const names = std::string_view(path).substr(0, path.find('?'));
    for (std::size_t begin = 1; begin <= names.size();) {
        auto const end = std::min(names.find('/', begin), names.size());
        if (auto const name = names.substr(begin, end - begin); !has_address(name)) {
            throw base::Error(base::ExitCode::data,
                              fmt::format("\"{}\": the management API cannot address this name", name),
                              "Choose another name. Use rabbitmqctl for existing objects with this name; for a queue, "
                              "AMQP works too.");
        }
        begin = end + 1;
    }
}

/// Why the answer to whoami is none of a node's, or of one in order: a proxy answers too when the node behind it is
/// dead, and a missing vhost would be all that is told of a server without the API.
std::optional<std::string> strangeness(http::Result const& result)
{
    auto const* const response = std::get_if<http::Response>(&result);
    if (response != nullptr && response->status == 404) {
        return "answers, but has no /api/whoami";
    }
    if (response != nullptr && response->status >= 500) {
        return fmt::format("answers with HTTP status {}", response->status);
    }
    return std::nullopt;
}

/// A broker has no such path. Behind a proxy that decodes paths it is whoami with a slash at its end.
constexpr char const* k_encoded_slash = "/api/whoami%2F";

bool names_slash(http::Request const& request)
{
    return std::string_view(request.url).substr(0, request.url.find('?')).find("%2F") != std::string_view::npos;
}

/// Where "%2F", the vhost "/", falls apart into slashes, queues that are there are "gone", and a request may even be
/// one about something else. `result` is that of k_encoded_slash.
void refuse_decoded_paths(http::Result const& result, std::string const& user, std::string const& node)
{
    auto const answer = read_whoami(result);
    auto const* const whoami = value_of(answer);
    if (whoami != nullptr && !user.empty() && whoami->name == user) {
        throw base::Error(
            base::ExitCode::protocol,
            fmt::format("a proxy in front of {} decodes %2F in paths, so the vhost \"/\" and other names with a slash "
                        "are unavailable",
                        node),
            "Configure it to forward paths unchanged. In nginx: proxy_pass without a path after the port. In "
            "Apache: AllowEncodedSlashes NoDecode, and nocanon for ProxyPass.");
    }
}

} // namespace

bool may_be_done(http::Fault const& fault)
{
    return fault.kind != http::FaultKind::refused && fault.kind != http::FaultKind::unknown_host;
}

Client::Client(std::vector<config::Node> nodes, Access access, World world)
    : m_nodes(std::move(nodes)), m_access(std::move(access)), m_world(world)
{
}

config::Node const& Client::choose(base::TimePoint deadline)
{
    std::vector<std::size_t> order;
    for (std::size_t i = 0; i < m_nodes.size(); ++i) {
        order.push_back(i);
    }
    if (m_chosen) { // the one that was lost comes last
        std::rotate(order.begin(), order.begin() + static_cast<std::ptrdiff_t>(*m_chosen + 1), order.end());
        m_chosen.reset();
    }
    std::vector<std::string> reasons(m_nodes.size());
    std::vector<base::Duration> waited(m_nodes.size());
    std::size_t distrusted = 0;
    bool in_time = true;
    std::optional<http::Fault> no_tunnel;
    for (int round = 0; round < 2; ++round) { // the silent get the rest of the time in the second
        std::vector<std::size_t> silent;
        for (std::size_t place = 0; place < order.size(); ++place) {
            auto const i = order[place];
            auto const now = m_world.clock.now();
            auto const share = std::max(now, now + (deadline - now) / static_cast<int>(order.size() - place));
            auto const until = std::min<base::TimePoint>(share, now + (round == 0 ? k_patience : k_longest));
            auto results =
                m_world.transport.perform({management::get(m_nodes[i], m_access, path::k_whoami)}, until, m_world.stop);
            if (auto const strange = strangeness(results.front())) {
                results.front() = http::Fault{http::FaultKind::protocol, *strange};
            }
            auto const* const fault = std::get_if<http::Fault>(&results.front());
            if (fault == nullptr) {
                auto const user = read_whoami(results.front());
                m_user = value_of(user) != nullptr ? *value_of(user) : Whoami{};
                m_chosen = i;
                return m_nodes[i];
            }
            distrusted += fault->kind == http::FaultKind::tls ? 1U : 0U;
            bool const is_silent = fault->kind == http::FaultKind::timed_out;
            if (!is_silent || fault->took >= waited[i]) { // the longer wait tells more
                reasons[i] = fmt::format("{} {}", management_label(m_nodes[i]), fault->reason);
                waited[i] = fault->took;
            }
            if (fault->kind == http::FaultKind::tunnel) { // it may still be opening
                no_tunnel = *fault;
            }
            if (is_silent || fault->kind == http::FaultKind::tunnel) {
                silent.push_back(i);
            }
        }
        in_time = silent.empty();
        order = silent;
        if (round == 0) {
            no_tunnel.reset();
        }
    }
    if (no_tunnel) {
        throw base::TunnelError(base::TunnelError::Cause::tunnel, no_tunnel->reason, no_tunnel->hint);
    }
    auto const what =
        fmt::format("cannot reach the management API{}: {}",
                    m_nodes.size() == 1 ? std::string() : fmt::format(" of any of {} nodes", m_nodes.size()),
                    fmt::join(reasons, "; "));
    if (distrusted == m_nodes.size()) {
        throw base::Error(base::ExitCode::protocol, what,
                          "With --tls the management API must use TLS too: give its port with --node (management=PORT, "
                          "or management=http://HOST:PORT without TLS), and the CA of its certificate with --cacert.");
    }
    throw base::Error(in_time ? base::ExitCode::unavailable : base::ExitCode::timeout, what,
                      "Check the addresses given with --node (management=PORT, or HOST:PORT/PATH), and that the "
                      "rabbitmq_management plugin is enabled on the nodes.")
        .at_unreached(config::label(m_nodes.front()));
}

template <typename Make>
http::Result Client::perform(Make const& make, Repeat repeat, base::TimePoint deadline)
{
    for (std::size_t tries = m_nodes.size();; --tries) {
        auto const& node = m_chosen ? m_nodes[*m_chosen] : choose(deadline);
        m_asked = management_label(node);
        auto const now = m_world.clock.now();
        auto const left = std::max(base::TimePoint::duration::zero(), deadline - now);
        auto const share = repeat == Repeat::in_time ? left / static_cast<int>(tries) : left;
        auto const longest = std::max<base::Duration>(
            k_longest, deadline == base::k_never ? base::Duration{} : left / static_cast<int>(tries));
        auto const until = now + std::min<base::TimePoint::duration>(share, longest);
        std::vector<http::Request> requests{make(node)};
        if (names_slash(requests.front())) {
            requests.push_back(management::get(node, m_access, k_encoded_slash));
            if (requests.front().method != "GET") { // nothing may change before that is known
                refuse_decoded_paths(m_world.transport.perform({requests.back()}, until, m_world.stop).front(),
                                     m_access.credentials.user, m_asked);
                requests.pop_back();
            }
        }
        auto results = m_world.transport.perform(requests, until, m_world.stop);
        if (results.size() > 1) {
            refuse_decoded_paths(results.back(), m_access.credentials.user, m_asked);
        }
        auto const* const fault = std::get_if<http::Fault>(&results.front());
        if (fault == nullptr || (repeat == Repeat::no && may_be_done(*fault)) || tries <= 1 ||
            m_world.clock.now() >= deadline) {
            if (fault != nullptr && fault->kind == http::FaultKind::timed_out) {
                m_chosen = (*m_chosen + 1) % m_nodes.size(); // else the next request would wait for it again
            }
            return std::move(results.front());
        }
        choose(deadline);
    }
}

http::Result Client::get(std::string const& path, base::TimePoint deadline)
{
    refuse_lost_names(path);
    m_asked = management_label(m_chosen ? m_nodes[*m_chosen] : choose(deadline));
    if (auto denial = denial_of(m_user, path)) {
        return std::move(*denial);
    }
    return checked(read(path, deadline), path, deadline);
}

http::Result Client::read(std::string const& path, base::TimePoint deadline)
{
    return perform([&](config::Node const& node) { return management::get(node, m_access, path); }, Repeat::when_lost,
                   deadline);
}

http::Result Client::checked(http::Result result, std::string const& path, base::TimePoint deadline)
{
    return missing_or_forbidden(std::move(result), path, m_user,
                                [&](auto const& other) { return read(other, deadline); });
}

http::Result Client::write(Write const& wanted, base::TimePoint deadline)
{
    m_access.credentials.require_writable();
    refuse_lost_names(wanted.path);
    return checked(perform([&](config::Node const& node) { return management::write(node, m_access, wanted); },
                           wanted.method == "PUT" || wanted.repeatable ? Repeat::in_time : Repeat::no, deadline),
                   wanted.path, deadline);
}

} // namespace rmqha::management
