#include "local/probe.hpp"

#include "base/fd.hpp"
#include "base/file.hpp"
#include "base/json.hpp"
#include "base/stop.hpp"
#include "http/transport.hpp"

#include <fmt/core.h>
#include <netinet/in.h>
#include <nlohmann/json.hpp>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <string_view>

namespace rmqha::local {

namespace {

/// One question to one port: connects, sends the header, reads the first method.
class Question {
public:
    explicit Question(std::uint16_t port) : m_fd(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0))
    {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_port = htons(port);
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        if (::connect(m_fd.get(), reinterpret_cast<sockaddr const*>(&address), sizeof address) != 0 &&
            errno != EINPROGRESS) {
            m_fd.reset();
        }
    }

    bool answered() const { return m_answered; }
    pollfd interest() const
    {
        return {.fd = m_fd ? m_fd.get() : -1, .events = static_cast<short>(m_sent ? POLLIN : POLLOUT), .revents = 0};
    }

    void advance()
    {
        bool const goes_on = m_sent ? receive() : send();
        if (!goes_on) {
            m_fd.reset();
        }
    }

private:
    bool send()
    {
        constexpr std::string_view k_header("AMQP\0\0\x09\x01", 8);
        m_sent =
            ::send(m_fd.get(), k_header.data(), k_header.size(), MSG_NOSIGNAL) == static_cast<ssize_t>(k_header.size());
        return m_sent;
    }

    bool receive()
    {
        // A method frame (1) on channel 0; after its length of four bytes, class 10 and method 10: connection.start.
        constexpr std::string_view k_frame("\x01\0\0", 3);
        constexpr std::string_view k_method("\0\x0a\0\x0a", 4);
        char buffer[64];
        auto const got = ::recv(m_fd.get(), buffer, sizeof buffer, 0);
        if (got <= 0) {
            return got < 0 && errno == EAGAIN;
        }
        m_received.append(buffer, static_cast<std::size_t>(got));
        if (m_received.size() < 11) {
            return true;
        }
        m_answered = m_received.starts_with(k_frame) && m_received.compare(7, 4, k_method) == 0;
        return false;
    }

    base::Fd m_fd;
    std::string m_received;
    bool m_sent = false;
    bool m_answered = false;
};

/// The same question to the management API of every node.
std::vector<http::Request> to_each_node(LocalCluster const& cluster, std::string const& question)
{
    auto password = base::read_file(cluster.folder / k_password_file).value_or("");
    password.erase(password.find_last_not_of('\n') + 1);
    std::vector<http::Request> requests;
    for (auto const& node : cluster.nodes) {
        http::Request request;
        request.url = fmt::format("http://127.0.0.1:{}/api/{}", node.ports.management, question);
        request.credentials = {k_user, password, false};
        requests.push_back(std::move(request));
    }
    return requests;
}

/// Null when it is no answer.
std::string const* body_of(http::Result const& result)
{
    auto const* const response = std::get_if<http::Response>(&result);
    return response != nullptr && response->status == 200 ? &response->body : nullptr;
}

} // namespace

std::vector<bool> amqp_answers(std::vector<LocalNode> const& nodes, base::TimePoint deadline, base::Stop const& stop)
{
    std::vector<Question> questions;
    for (auto const& node : nodes) {
        questions.emplace_back(node.ports.amqp);
    }
    for (;;) {
        stop.throw_if_requested();
        std::vector<pollfd> waiting{{.fd = stop.fd(), .events = POLLIN, .revents = 0}};
        std::ranges::transform(questions, std::back_inserter(waiting), &Question::interest);
        bool const open = std::any_of(waiting.begin() + 1, waiting.end(), [](auto const& one) { return one.fd >= 0; });
        auto const timeout = base::poll_timeout(deadline);
        if (!open || timeout == 0) {
            break;
        }
        ::poll(waiting.data(), waiting.size(), timeout);
        for (std::size_t i = 0; i < questions.size(); ++i) {
            if (waiting[i + 1].fd >= 0 && waiting[i + 1].revents != 0) {
                questions[i].advance();
            }
        }
    }
    std::vector<bool> answers;
    std::ranges::transform(questions, std::back_inserter(answers), &Question::answered);
    return answers;
}

int running_in(std::string const& body)
{
    auto const json = base::parsed_json<nlohmann::json>(body);
    if (!json.is_array()) {
        return -1;
    }
    return static_cast<int>(std::ranges::count_if(json, [](auto const& node) {
        return node.is_object() && node.contains("running") && node["running"] == true;
    }));
}

std::vector<int> running_seen_by(LocalCluster const& cluster, http::Transport& transport, base::TimePoint deadline,
                                 base::Stop const& stop)
{
    // With Khepri, a node that is asked for the others before its boot has ended logs a crash.
    auto const services = transport.perform(to_each_node(cluster, "health/checks/is-in-service"), deadline, stop);
    auto requests = to_each_node(cluster, "nodes?columns=name,running");
    std::vector<http::Request> of_booted;
    std::vector<std::size_t> places;
    for (std::size_t i = 0; i < services.size(); ++i) {
        if (auto const* const answer = std::get_if<http::Response>(&services[i]); answer && answer->status != 503) {
            of_booted.push_back(std::move(requests[i]));
            places.push_back(i);
        }
    }
    std::vector<int> seen(services.size(), -1);
    for (auto place = places.begin(); auto const& result : transport.perform(of_booted, deadline, stop)) {
        auto const* const body = body_of(result);
        seen[*place++] = body != nullptr ? running_in(*body) : -1;
    }
    return seen;
}

std::optional<std::uint64_t> queues_in(std::string const& body)
{
    auto const json = base::parsed_json<nlohmann::json>(body);
    nlohmann::json::json_pointer const count("/object_totals/queues");
    return json.is_object() && json.contains(count) && json[count].is_number_unsigned()
               ? std::optional(json[count].get<std::uint64_t>())
               : std::nullopt;
}

std::optional<std::uint64_t> queues_of(LocalCluster const& cluster, http::Transport& transport,
                                       base::TimePoint deadline, base::Stop const& stop)
{
    for (auto const& result : transport.perform(to_each_node(cluster, "overview"), deadline, stop)) {
        auto const* const body = body_of(result);
        if (auto const queues = body != nullptr ? queues_in(*body) : std::nullopt) {
            return queues;
        }
    }
    return std::nullopt;
}

} // namespace rmqha::local
