#include "failover/haproxy.hpp"

#include "amqp/failure.hpp"
#include "amqp/resolver.hpp"
#include "base/error.hpp"
#include "base/fd.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "base/wait.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <sstream>
#include <system_error>

namespace rmqha::failover {

using base::Error;
using base::ExitCode;

namespace {

constexpr std::size_t k_longest = 16U * 1024 * 1024; // of an answer

// srv_admin_state, of HAProxy's management guide, "show servers state": bits.
constexpr int k_forced_maintenance = 0x01;
constexpr int k_forced_drain = 0x08;
constexpr int k_heaviest = 256; // weight of a server

Traffic traffic_of(int admin_state)
{
    return (admin_state & k_forced_maintenance) != 0 ? Traffic::maintenance
           : (admin_state & k_forced_drain) != 0     ? Traffic::drain
                                                     : Traffic::ready;
}

[[noreturn]] void fail(std::string const& place, ExitCode code, std::string const& reason)
{
    throw Error(code, fmt::format("haproxy {}: {}", place, reason),
                "Its configuration needs a line like: stats socket /run/haproxy/admin.sock mode 600 level admin");
}

/// Waits for the events; throws at the deadline and on a stop.
void await(std::string const& place, base::Fd const& fd, short events, base::TimePoint deadline, base::Stop const& stop)
{
    std::array<pollfd, 2> waits{pollfd{fd.get(), events, 0}, pollfd{stop.fd(), POLLIN, 0}};
    int const ready = ::poll(waits.data(), waits.size(), base::poll_timeout(deadline));
    stop.throw_if_requested();
    if (ready == 0) {
        fail(place, ExitCode::timeout, "no answer in time");
    }
}

base::Fd connect_to(std::string const& place, sockaddr const* address, socklen_t length, base::TimePoint deadline,
                    base::Stop const& stop)
{
    base::Fd fd(::socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!fd) {
        fail(place, ExitCode::unavailable, std::generic_category().message(errno));
    }
    if (::connect(fd.get(), address, length) != 0) {
        if (errno != EINPROGRESS && errno != EAGAIN) {
            fail(place, ExitCode::unavailable, std::generic_category().message(errno));
        }
        await(place, fd, POLLOUT, deadline, stop);
        int error = 0;
        socklen_t size = sizeof error;
        ::getsockopt(fd.get(), SOL_SOCKET, SO_ERROR, &error, &size);
        if (error != 0) {
            fail(place, ExitCode::unavailable, std::generic_category().message(error));
        }
    }
    return fd;
}

bool is_path(std::string const& place)
{
    return place.find('/') != std::string::npos;
}

std::uint16_t port_of(std::string const& place)
{
    auto const colon = place.rfind(':');
    auto const port = colon == std::string::npos
                          ? std::nullopt
                          : base::parse_integer(std::string_view(place).substr(colon + 1), 1, 65'535);
    if (!port) {
        fail(place, ExitCode::usage, "neither the path of a socket nor host:port");
    }
    return static_cast<std::uint16_t>(*port);
}

base::Fd open(std::string const& place, base::TimePoint deadline, base::Stop const& stop)
{
    if (is_path(place)) {
        sockaddr_un address{};
        address.sun_family = AF_UNIX;
        if (place.size() >= sizeof address.sun_path) {
            fail(place, ExitCode::usage, "the path is too long for a socket");
        }
        std::memcpy(address.sun_path, place.c_str(), place.size() + 1);
        return connect_to(place, reinterpret_cast<sockaddr const*>(&address), sizeof address, deadline, stop);
    }
    auto const port = port_of(place);
    try {
        auto const addresses = amqp::resolve(place.substr(0, place.rfind(':')), port, deadline, stop);
        return connect_to(place, reinterpret_cast<sockaddr const*>(&addresses.front().storage),
                          addresses.front().length, deadline, stop);
    } catch (amqp::Failure const& failure) {
        fail(place, failure.code(), failure.what());
    }
}

void throw_if_refused(std::string const& place, std::string const& order, std::string answer)
{
    std::erase_if(answer, [](char letter) { return letter == '\n' || letter == '\r'; });
    if (answer.empty()) {
        return; // as it says yes
    }
    bool const denied = answer.find("ermission denied") != std::string::npos;
    fail(place, denied ? ExitCode::denied : ExitCode::protocol, fmt::format("\"{}\": {}", order, answer));
}

} // namespace

std::vector<HaproxyServer> parse_servers(std::string const& text)
{
    std::istringstream lines(text);
    std::string line;
    std::vector<std::string> columns;
    std::vector<HaproxyServer> servers;
    auto const at = [&](std::vector<std::string> const& fields, char const* column) -> std::string {
        auto const found = std::ranges::find(columns, column);
        auto const place = static_cast<std::size_t>(found - columns.begin());
        return found == columns.end() || place >= fields.size() || fields[place] == "-" ? "" : fields[place];
    };
    while (std::getline(lines, line)) {
        bool const heading = line.starts_with("# ");
        std::istringstream words(heading ? line.substr(2) : line);
        std::vector<std::string> fields;
        for (std::string word; words >> word;) {
            fields.push_back(word);
        }
        if (heading) {
            columns = fields;
        } else if (!columns.empty() && fields.size() > 1) {
            auto const state =
                static_cast<int>(base::parse_integer(at(fields, "srv_admin_state"), 0, 0xffff).value_or(0));
            servers.push_back(
                {.backend = at(fields, "be_name"),
                 .name = at(fields, "srv_name"),
                 .address = at(fields, "srv_addr"),
                 .host = at(fields, "srv_fqdn"),
                 .port = static_cast<std::uint16_t>(base::parse_integer(at(fields, "srv_port"), 0, 65'535).value_or(0)),
                 .initial_weight =
                     static_cast<int>(base::parse_integer(at(fields, "srv_iweight"), 0, k_heaviest).value_or(1)),
                 .traffic = traffic_of(state)});
        }
    }
    if (columns.empty()) {
        throw Error(ExitCode::protocol, "not an answer to \"show servers state\"", "");
    }
    return servers;
}

std::vector<HaproxyServer> servers_of(config::Node const& node, std::vector<std::string> const& addresses,
                                      std::vector<HaproxyServer> const& servers)
{
    std::vector<HaproxyServer> ours;
    std::ranges::copy_if(servers, std::back_inserter(ours), [&](HaproxyServer const& server) {
        return server.port == node.port && (server.host == node.host || server.address == node.host ||
                                            std::ranges::find(addresses, server.address) != addresses.end());
    });
    return ours;
}

std::string Haproxy::ask(std::string const& command, base::TimePoint deadline, base::Stop const& stop) const
{
    auto const fd = open(m_place, deadline, stop);
    auto const line = command + "\n";
    std::size_t sent = 0;
    while (sent < line.size()) {
        auto const count = ::send(fd.get(), line.data() + sent, line.size() - sent, MSG_NOSIGNAL);
        if (count > 0) {
            sent += static_cast<std::size_t>(count);
        } else if (errno == EAGAIN) {
            await(m_place, fd, POLLOUT, deadline, stop);
        } else if (errno != EINTR) {
            fail(m_place, ExitCode::unavailable, std::generic_category().message(errno));
        }
    }
    std::string answer;
    std::array<char, 16 * 1024> part{};
    for (;;) { // it closes behind the answer
        await(m_place, fd, POLLIN, deadline, stop);
        auto const count = ::recv(fd.get(), part.data(), part.size(), 0);
        if (count == 0) {
            return answer;
        }
        if (count < 0) {
            if (errno == EAGAIN || errno == EINTR) {
                continue;
            }
            fail(m_place, ExitCode::unavailable, std::generic_category().message(errno));
        }
        answer.append(part.data(), static_cast<std::size_t>(count));
        if (answer.size() > k_longest) {
            fail(m_place, ExitCode::protocol, "its answer is incomplete");
        }
    }
}

void Haproxy::order(std::string const& command, base::TimePoint deadline, base::Stop const& stop) const
{
    throw_if_refused(m_place, command, ask(command, deadline, stop));
}

void Haproxy::check_place() const
{
    if (!is_path(m_place)) {
        port_of(m_place);
    }
}

std::vector<HaproxyServer> Haproxy::servers(base::TimePoint deadline, base::Stop const& stop) const
{
    auto const answer = ask("show servers state", deadline, stop);
    try {
        return parse_servers(answer);
    } catch (Error const& error) {
        fail(m_place, error.code(), error.what());
    }
}

void Haproxy::set(HaproxyServer const& server, Traffic traffic, base::TimePoint deadline, base::Stop const& stop) const
{
    auto const name = server.backend + "/" + server.name;
    auto const* const state = traffic == Traffic::ready ? "ready" : traffic == Traffic::drain ? "drain" : "maint";
    order(fmt::format("set server {} state {}", name, state), deadline, stop);
    if (traffic == Traffic::maintenance) {
        order("shutdown sessions server " + name, deadline, stop);
    }
}

void Haproxy::set_weight(HaproxyServer const& server, int percent, base::TimePoint deadline,
                         base::Stop const& stop) const
{
    // HAProxy itself would round a percentage down: 99% of the usual weight of 1 is 0.
    auto const weight = (server.initial_weight * percent + 99) / 100;
    // Refused, it is told without the figure: the next one is refused for the same reason, which is no news.
    auto const what = fmt::format("set weight {}/{}", server.backend, server.name);
    throw_if_refused(m_place, what, ask(fmt::format("{} {}", what, weight), deadline, stop));
}

} // namespace rmqha::failover
