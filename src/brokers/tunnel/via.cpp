#include "tunnel/via.hpp"

#include "base/advice.hpp"
#include "base/encoding.hpp"
#include "base/units.hpp"
#include "tunnel/kinds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>

namespace rmqha::tunnel {

namespace {

constexpr std::uint16_t k_socks_port = 1080;
constexpr std::size_t k_longest_socks_field = 255;

[[noreturn]] void refuse_via(std::string const& reason)
{
    throw base::Error(base::ExitCode::usage, reason,
                      "Write ssh://[USER@]HOST[:PORT], socks5://HOST[:PORT], http://HOST:PORT, or kubectl.");
}

std::string in_lower_case(std::string_view text)
{
    std::string lower(text);
    std::ranges::transform(lower, lower.begin(), [](unsigned char letter) { return std::tolower(letter); });
    return lower;
}

void read_proxy_login(std::string_view login, Via& via)
{
    auto const colon = login.find(':');
    auto const user = base::percent_decoded(login.substr(0, colon));
    auto const password = base::percent_decoded(colon == std::string_view::npos ? "" : login.substr(colon + 1));
    if (!user || !password) {
        refuse_via("in user and password, % must be followed by two hexadecimal digits");
    }
    if (via.kind == Via::Kind::ssh && colon != std::string_view::npos) {
        refuse_via("ssh takes no password here: use a key or an agent");
    }
    if (std::max(user->size(), password->size()) > k_longest_socks_field) {
        refuse_via(fmt::format("user or password is longer than {} bytes", k_longest_socks_field));
    }
    via.user = *user;
    via.password = *password;
}

void read_authority(std::string_view text, Via& via)
{
    bool const bracketed = text.starts_with('[') && text.contains(']');
    auto const end = bracketed ? text.find(']') + 1 : std::min(text.find(':'), text.size());
    via.host = bracketed ? text.substr(1, end - 2) : text.substr(0, end);
    auto const is_allowed = [](unsigned char letter) {
        return std::isalnum(letter) != 0 || std::string_view("-._:").contains(static_cast<char>(letter));
    };
    if (via.host.empty() || via.host.starts_with('-') || !std::ranges::all_of(via.host, is_allowed)) {
        refuse_via("the host is missing, or is no host name or address");
    }
    if (end < text.size()) {
        auto const port = text[end] == ':' ? base::parse_integer(text.substr(end + 1), 1, UINT16_MAX) : std::nullopt;
        if (!port) {
            refuse_via("the port must be a number from 1 to 65535");
        }
        via.port = static_cast<std::uint16_t>(*port);
    }
}

} // namespace

Via parse_via(std::string_view text)
{
    using Kind = Via::Kind;
    static std::map<std::string, Kind> const k_schemes{
        {"ssh", Kind::ssh}, {"socks5", Kind::socks5}, {"socks5h", Kind::socks5}, {"http", Kind::http}};
    constexpr std::string_view k_separator = "://";
    if (in_lower_case(text) == "kubectl") {
        return {.kind = Kind::kubectl};
    }
    auto const separator = text.find(k_separator);
    auto const scheme = k_schemes.find(in_lower_case(text.substr(0, separator)));
    if (separator == std::string_view::npos || scheme == k_schemes.end()) {
        refuse_via("unknown kind of tunnel");
    }
    Via via{.kind = scheme->second};
    text.remove_prefix(separator + k_separator.size());
    text.remove_suffix(text.ends_with('/') ? 1 : 0);
    if (auto const at = text.rfind('@'); at != std::string_view::npos) {
        read_proxy_login(text.substr(0, at), via);
        text.remove_prefix(at + 1);
    }
    read_authority(text, via);
    if (via.port == 0 && via.kind == Kind::http) {
        refuse_via("an HTTP proxy needs its port");
    }
    via.port = via.port == 0 && via.kind == Kind::socks5 ? k_socks_port : via.port;
    return via;
}

std::string authority(std::string const& host, std::uint16_t port)
{
    auto const name = host.contains(':') ? "[" + host + "]" : host;
    return port == 0 ? name : fmt::format("{}:{}", name, port);
}

std::string label(Via const& via)
{
    switch (via.kind) {
    case Via::Kind::ssh:
        return fmt::format("ssh://{}{}", via.user.empty() ? "" : via.user + "@", authority(via.host, via.port));
    case Via::Kind::socks5:
        return "socks5://" + authority(via.host, via.port);
    case Via::Kind::http:
        return "http://" + authority(via.host, via.port);
    case Via::Kind::kubectl:
        break;
    }
    return fmt::format("{}", fmt::join(kubectl_words(via), " "));
}

std::shared_ptr<base::Tunnel> make_tunnel(Via const& via)
{
    return via.kind == Via::Kind::ssh       ? make_ssh_tunnel(via)
           : via.kind == Via::Kind::kubectl ? make_pod_tunnel(via)
                                            : make_proxy_tunnel(via);
}

base::TunnelError broken(std::string const& label, std::string const& reason, base::Advice hint)
{
    return {base::TunnelError::Cause::tunnel, fmt::format("the tunnel ({}) failed: {}", label, reason),
            std::move(hint)};
}

} // namespace rmqha::tunnel
