#include "serve/http_server.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"
#include "serve/microhttpd.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstdarg>
#include <cstdio>
#include <cstring>
#include <map>
#include <thread>

namespace rmqha::serve {
namespace {

/// Longer than most pause between two scrapes, so that scrapers keep their connection.
constexpr unsigned k_idle_seconds = 30;
/// MHD stops accepting at its own limit, which is therefore above ours: many may come at once.
constexpr unsigned k_room_for_newcomers = 64;

using std::chrono::steady_clock;

/// Connections and since when each has been idle. Used by the server's thread alone.
class Clients {
public:
    explicit Clients(HttpLimits const& limits) : m_limits(limits) {}

    void connected(MHD_Connection* connection)
    {
        auto const* const info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
        auto const now = steady_clock::now();
        m_clients[connection] = {info->connect_fd, now, now + m_limits.head_time};
        if (m_clients.size() > m_limits.clients) {
            drop(std::ranges::min_element(m_clients, {}, [](auto const& client) { return client.second.since; }));
        }
    }
    void closed(MHD_Connection* connection) { m_clients.erase(connection); }

    /// Its request's head has come.
    void asked(MHD_Connection* connection)
    {
        if (auto const client = m_clients.find(connection); client != m_clients.end()) {
            client->second.since = steady_clock::now();
            client->second.until = base::k_never; // MHD ends those that take nothing of the answer
        }
    }
    /// It may ask again on this connection.
    void answered(MHD_Connection* connection)
    {
        if (auto const client = m_clients.find(connection); client != m_clients.end()) {
            client->second.since = steady_clock::now();
            client->second.until = client->second.since + std::chrono::seconds(k_idle_seconds) + m_limits.head_time;
        }
    }

    /// Lets those go whose time is up, and returns when the next one's is.
    base::TimePoint drop_late()
    {
        auto const now = steady_clock::now();
        auto next = base::k_never;
        for (auto client = m_clients.begin(); client != m_clients.end();) {
            if (client->second.until <= now) {
                client = drop(client);
            } else {
                next = std::min(next, client->second.until);
                ++client;
            }
        }
        return next;
    }

private:
    struct Client {
        int socket = -1;
        base::TimePoint since;
        base::TimePoint until;
    };
    using Map = std::map<MHD_Connection*, Client>;

    /// MHD sees the end of the connection and cleans up.
    Map::iterator drop(Map::iterator client)
    {
        ::shutdown(client->second.socket, SHUT_RDWR);
        return m_clients.erase(client);
    }

    HttpLimits m_limits;
    Map m_clients;
};

struct Service {
    Handler handler;
    Clients clients;
};

MHD_Result send(MHD_Connection* connection, Response const& response)
{
    // MHD copies the body and never writes to it.
    auto* const made = MHD_create_response_from_buffer(response.body.size(), const_cast<char*>(response.body.data()),
                                                       MHD_RESPMEM_MUST_COPY);
    if (made == nullptr) {
        return MHD_NO;
    }
    MHD_add_response_header(made, MHD_HTTP_HEADER_CONTENT_TYPE, response.type.c_str());
    for (auto const& [name, value] : response.headers) {
        MHD_add_response_header(made, name.c_str(), value.c_str());
    }
    auto const queued = MHD_queue_response(connection, static_cast<unsigned>(response.status), made);
    MHD_destroy_response(made);
    return queued;
}

void on_connection(void* service, MHD_Connection* connection, void** /*context*/, MHD_ConnectionNotificationCode code)
{
    auto& clients = static_cast<Service*>(service)->clients;
    try {
        code == MHD_CONNECTION_NOTIFY_STARTED ? clients.connected(connection) : clients.closed(connection);
    } catch (std::exception const&) { // out of memory: served all the same
    }
}

void on_completed(void* service, MHD_Connection* connection, void** /*seen*/, MHD_RequestTerminationCode /*how*/)
{
    static_cast<Service*>(service)->clients.answered(connection);
}

MHD_Result on_request(void* service, MHD_Connection* connection, char const* url, char const* method,
                      char const* /*version*/, char const* /*upload*/, std::size_t* /*upload_size*/, void** seen)
{
    static int mark = 0;
    auto& own = *static_cast<Service*>(service);
    own.clients.asked(connection);
    bool const reads = std::strcmp(method, "GET") == 0 || std::strcmp(method, "HEAD") == 0;
    if (reads && *seen == nullptr) {
        *seen = &mark; // answered at the second call: at the first the connection could not be kept open
        return MHD_YES;
    }
    try {
        auto const* const authorization = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Authorization");
        Request const request{method, url, authorization == nullptr ? "" : authorization};
        return send(connection, own.handler(request));
    } catch (std::exception const&) { // out of memory, for one: must not get into C code
        return MHD_NO;
    }
}

void keep_first(void* kept, char const* format, va_list arguments)
{
    auto& text = *static_cast<std::string*>(kept);
    if (text.empty()) {
        std::array<char, 512> line{};
        std::vsnprintf(line.data(), line.size(), format, arguments);
        text = line.data();
        text.erase(text.find_last_not_of(".\n") + 1);
    }
}

} // namespace

struct HttpServer::Daemon {
    Service service;
    std::string complaint; ///< the first that MHD had; it writes to stderr otherwise
    ServerTls tls;
    MHD_Daemon* daemon = nullptr;
    base::Stop quit;
    std::thread thread;

    void serve()
    {
        auto const* const info = MHD_get_daemon_info(daemon, MHD_DAEMON_INFO_EPOLL_FD);
        std::array<pollfd, 2> waits{{{quit.fd(), POLLIN, 0}, {info->epoll_fd, POLLIN, 0}}};
        while (true) {
            auto until = service.clients.drop_late();
            MHD_UNSIGNED_LONG_LONG wait = 0;
            if (MHD_get_timeout(daemon, &wait) == MHD_YES) {
                until = std::min(until, steady_clock::now() + base::milliseconds(wait));
            }
            ::poll(waits.data(), waits.size(), base::poll_timeout(until));
            if (quit.requested()) {
                return;
            }
            MHD_run(daemon);
        }
    }
};

HttpServer::HttpServer(base::Fd socket, Handler handler, ServerTls const* tls, HttpLimits const& limits)
    : m_daemon(new Daemon{.service = {std::move(handler), Clients(limits)}, .complaint = {}, .tls = {}})
{
    auto& own = *m_daemon;
    unsigned flags = MHD_USE_EPOLL | MHD_USE_ERROR_LOG;
    std::array<MHD_OptionItem, 4> options{}; // the rest is MHD_OPTION_END, which is 0
    std::size_t used = 0;
    if (tls != nullptr) {
        own.tls = *tls;
        flags |= MHD_USE_TLS;
        options[used++] = {MHD_OPTION_HTTPS_MEM_CERT, 0, own.tls.certificate.data()};
        options[used++] = {MHD_OPTION_HTTPS_MEM_KEY, 0, own.tls.key.data()};
        static char priorities[] = "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2";
        options[used++] = {MHD_OPTION_HTTPS_PRIORITIES, 0, priorities};
    }
    // The daemon closes the socket, though not always when it does not start: the process is at its end then.
    own.daemon = MHD_start_daemon(flags, 0, nullptr, nullptr, &on_request, &own.service, MHD_OPTION_EXTERNAL_LOGGER,
                                  &keep_first, &own.complaint, MHD_OPTION_LISTEN_SOCKET, socket.release(),
                                  MHD_OPTION_NOTIFY_CONNECTION, &on_connection, &own.service,
                                  MHD_OPTION_NOTIFY_COMPLETED, &on_completed, &own.service, MHD_OPTION_CONNECTION_LIMIT,
                                  limits.clients + k_room_for_newcomers, MHD_OPTION_CONNECTION_TIMEOUT, k_idle_seconds,
                                  MHD_OPTION_ARRAY, options.data(), MHD_OPTION_END);
    if (own.daemon == nullptr) {
        auto const why = own.complaint.empty() ? std::string("no reason given") : own.complaint;
        if (tls != nullptr) {
            throw base::Error(base::ExitCode::config, fmt::format("cannot serve over TLS: {}", why),
                              "--tls-cert takes a PEM file with the certificate and its chain. --tls-key takes the "
                              "private key, which must have no passphrase.");
        }
        throw base::Error(base::ExitCode::unavailable, fmt::format("cannot serve: {}", why));
    }
    own.thread = std::thread([&own] { own.serve(); });
}

HttpServer::~HttpServer()
{
    m_daemon->quit.request();
    m_daemon->thread.join();
    MHD_stop_daemon(m_daemon->daemon);
}

} // namespace rmqha::serve
