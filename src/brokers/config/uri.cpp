#include "config/uri.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/secrets.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"
#include "config/node.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::config {

using base::Error;
using base::ExitCode;

namespace {

constexpr std::string_view k_plain = "amqp://";
constexpr std::string_view k_secure = "amqps://";
constexpr std::string_view k_blanks = " \t\n";

std::vector<std::string> const& query_keys()
{
    static std::vector<std::string> const keys{
        "heartbeat", "connection_timeout", "cacertfile", "certfile", "keyfile", "verify", "server_name_indication"};
    return keys;
}

[[noreturn]] void refuse_uri(std::string const& message, base::Advice hint = {})
{
    throw Error(ExitCode::usage, message, std::move(hint));
}

/// The part of a URI in clear. `what` names it; the part itself is not quoted, for it may be a password.
std::string decoded(std::string_view text, std::string_view what)
{
    auto const clear = base::percent_decoded(text);
    if (!clear) {
        refuse_uri(fmt::format("{}: % must be followed by two hexadecimal digits", what),
                   "Write a literal percent sign as %25.");
    }
    return *clear;
}

/// Splits at commas and blanks that a new URI follows; a password may hold other commas.
void split_into(std::vector<std::string_view>& uris, std::string_view text)
{
    std::size_t from = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        auto rest = text.substr(at + 1);
        rest.remove_prefix(std::min(rest.find_first_not_of(k_blanks), rest.size()));
        bool const more = rest.starts_with(k_plain) || rest.starts_with(k_secure);
        bool const parts = text[at] == ',' ? more || rest.empty() : more && k_blanks.find(text[at]) != k_blanks.npos;
        if (parts && at >= from) {
            uris.push_back(text.substr(from, at - from));
            from = text.size() - rest.size();
        }
    }
    if (from < text.size()) {
        uris.push_back(text.substr(from));
    }
}

class Parser {
public:
    explicit Parser(std::string_view uri) : m_uri(uri) {}

    Values parse()
    {
        m_secure = m_uri.starts_with(k_secure);
        if (!m_secure && !m_uri.starts_with(k_plain)) {
            refuse_uri(m_uri.find("://") == std::string_view::npos ? "invalid URI" : "not an AMQP URI",
                       "Write amqp://host:port/vhost, or amqps:// for TLS.");
        }
        m_values["tls"] = {m_secure ? "true" : "false"};
        auto rest = m_uri.substr(m_secure ? k_secure.size() : k_plain.size());
        auto const query = rest.find('?');
        auto const slash = rest.substr(0, query).find('/');
        auto const authority = rest.substr(0, std::min(slash, query));
        // An @ after the host may be the one that ends a login with a / or ? in the password: then what looks like host
        // and vhost are parts of it, which no message may show. Only a host with its port is surely one.
        bool const late_at = rest.find('@', authority.size()) != std::string_view::npos;
        bool const login = authority.find('@') != std::string_view::npos;
        if (late_at && login && !ends_in_port(authority)) {
            refuse_late_at();
        }
        read_authority(authority);
        if (late_at && !login) {
            refuse_late_at();
        }
        if (slash != std::string_view::npos) {
            read_vhost(rest.substr(slash + 1, query == std::string_view::npos ? query : query - slash - 1));
        }
        if (query != std::string_view::npos) {
            read_query(rest.substr(query + 1));
        }
        return std::move(m_values);
    }

private:
    static bool ends_in_port(std::string_view authority)
    {
        return base::parse_integer(authority.substr(authority.find_last_of("@:") + 1), 1, 65535) &&
               authority.rfind(':') > authority.rfind('@') && authority.rfind(':') != std::string_view::npos;
    }

    [[noreturn]] static void refuse_late_at()
    {
        refuse_uri("unexpected @ after the host",
                   "In user and password, / is written %2F, ? is %3F and @ is %40; in a vhost, @ is %40.");
    }

    void read_authority(std::string_view authority)
    {
        auto const at = authority.rfind('@');
        if (at != std::string_view::npos) {
            auto const login = authority.substr(0, at);
            auto const colon = login.find(':');
            if (colon == 0 || login.empty()) {
                refuse_uri("password without a user",
                           "Write amqp://user@host, and give the password with --password-file.");
            }
            m_values["user"] = {decoded(login.substr(0, colon), "user")};
            if (colon != std::string_view::npos) {
                m_values["uri_password"] = {decoded(login.substr(colon + 1), "password")};
            }
            authority.remove_prefix(at + 1);
        }
        read_node(authority, at == std::string_view::npos);
    }

    /// Without an @ before it, what looks like host:port may be user:password, cut short by a / or ? in the password
    /// or without a host: it is not quoted then.
    void read_node(std::string_view authority, bool alone)
    {
        auto host = decoded(authority, "host");
        host = host.empty() || host.front() == ':' ? "localhost" + host : host;
        if (host.find(',') != std::string::npos) {
            refuse_uri("unexpected comma in the host", "Write a complete URI for each node: amqp://a,amqp://b.");
        }
        try {
            m_values["node"] = {to_text(parse_node(host))};
        } catch (Error const& error) {
            if (alone && host.find(':') != std::string::npos && host.front() != '[') {
                refuse_uri(
                    "the port must be a number from 1 to 65535",
                    "Write amqp://user:password@host:port; in user and password, / is %2F, ? is %3F and @ is %40.");
            }
            throw;
        }
    }

    void read_vhost(std::string_view path)
    {
        if (path.empty()) {
            return; // see ends_in_slash()
        }
        if (path.find('/') != std::string_view::npos) {
            refuse_uri(fmt::format("more than one vhost in the path \"/{}\"", path),
                       "Write a slash in a vhost as %2F.");
        }
        m_values["vhost"] = {decoded(path, "vhost")};
    }

    void read_query(std::string_view query)
    {
        while (!query.empty()) {
            auto const pair = query.substr(0, query.find('&'));
            query.remove_prefix(std::min(pair.size() + 1, query.size()));
            auto const equals = pair.find('=');
            auto const key = pair.substr(0, equals);
            if (std::ranges::find(query_keys(), key) == query_keys().end()) {
                refuse_uri(fmt::format("unknown parameter \"{}\"", key),
                           fmt::format("Supported parameters: {}.{}", fmt::join(query_keys(), ", "),
                                       base::did_you_mean(key, query_keys())));
            }
            auto const value = equals == std::string_view::npos ? std::string() : decoded(pair.substr(equals + 1), key);
            if (value.empty()) {
                refuse_uri(fmt::format("parameter \"{}\" has no value", key));
            }
            read_parameter(key, value);
        }
    }

    void read_parameter(std::string_view key, std::string const& value)
    {
        if (key == "heartbeat" || key == "connection_timeout") {
            if (!base::parse_integer(value, 0, 1'000'000'000)) {
                refuse_uri(fmt::format("{} \"{}\": must be a whole number of {}", key, value,
                                       key == "heartbeat" ? "seconds" : "milliseconds"));
            }
            m_values[std::string(key)] = {value + (key == "heartbeat" ? "s" : "ms")};
            return;
        }
        if (!m_secure) {
            refuse_uri(fmt::format("parameter \"{}\" requires TLS", key), "Write amqps:// for TLS.");
        }
        if (key == "verify") {
            if (value != "verify_none" && value != "verify_peer") {
                refuse_uri(fmt::format("verify \"{}\": must be verify_none or verify_peer", value));
            }
            m_values["insecure"] = {value == "verify_none" ? "true" : "false"};
        } else {
            m_values[key == "cacertfile" ? "cacert"
                     : key == "certfile" ? "cert"
                     : key == "keyfile"  ? "key"
                                         : "server_name"] = {value};
        }
    }

    std::string_view m_uri;
    bool m_secure = false;
    Values m_values;
};

} // namespace

Values parse_uris(std::vector<std::string> const& texts)
{
    std::vector<std::string_view> uris;
    for (auto const& text : texts) {
        split_into(uris, text);
    }
    if (uris.empty()) {
        refuse_uri("invalid URI", "Write amqp://host:port/vhost, or amqps:// for TLS.");
    }
    std::vector<std::string> nodes;
    Values shared;
    for (auto const uri : uris) {
        Values parts;
        try {
            parts = Parser(uri).parse();
        } catch (Error const& error) {
            throw Error(ExitCode::usage, fmt::format("\"{}\": {}", base::masked_url(uri), error.what()), error.hint());
        }
        nodes.push_back(parts.extract("node").mapped().front());
        if (nodes.size() > 1 && parts != shared) {
            refuse_uri(
                fmt::format("\"{}\" and \"{}\" differ in more than the node", base::masked_url(uri), base::masked_url(uris.front())),
                "Give the same user, password, vhost and parameters in every URI.");
        }
        shared = std::move(parts);
    }
    shared["node"] = std::move(nodes);
    return shared;
}

bool ends_in_slash(std::vector<std::string> const& texts)
{
    std::vector<std::string_view> uris;
    for (auto const& text : texts) {
        split_into(uris, text);
    }
    return std::ranges::any_of(uris, [](std::string_view uri) {
        uri = uri.substr(0, uri.find('?'));
        return uri.ends_with('/') && !uri.ends_with("://");
    });
}

} // namespace rmqha::config
