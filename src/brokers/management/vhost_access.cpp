#include "management/vhost_access.hpp"

#include "base/encoding.hpp"
#include "management/request.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <vector>

namespace rmqha::management {
namespace {

bool is_not_found(http::Result const& result)
{
    constexpr int k_not_found = 404;
    auto const* const response = std::get_if<http::Response>(&result);
    return response != nullptr && response->status == k_not_found;
}

} // namespace

std::optional<std::string_view> encoded_vhost_in(std::string_view path)
{
    using namespace std::string_view_literals;
    constexpr std::array k_by_vhost{"bindings"sv,         "consumers"sv,         "definitions"sv, "exchanges"sv,
                                    "federation-links"sv, "operator-policies"sv, "policies"sv,    "queues"sv,
                                    "shovels"sv,          "vhost-limits"sv,      "vhosts"sv};
    auto const parts = path.substr(0, path.find('?')) | std::views::split('/') | std::views::drop(2) |
                       std::views::transform([](auto part) { return std::string_view(part); }) |
                       std::ranges::to<std::vector>();
    if (parts.size() < 2) {
        return std::nullopt;
    }
    constexpr std::size_t k_of_members = 5; // queues/quorum/VHOST/QUEUE/…; with fewer, the vhost is "quorum"
    if (parts[0] == "parameters" || parts[0] == "stream" ||
        (parts[0] == "queues" && parts[1] == "quorum" && parts.size() >= k_of_members)) {
        return parts.size() > 2 ? std::optional(parts[2]) : std::nullopt;
    }
    return std::ranges::contains(k_by_vhost, parts[0]) ? std::optional(parts[1]) : std::nullopt;
}

std::string access_probe(std::string_view encoded_vhost)
{
    return fmt::format("{}/{}", path::k_policies, encoded_vhost);
}

bool may_be_hidden(Whoami const& user, std::string_view encoded_vhost, Answer<std::vector<Vhost>> const& listed)
{
    auto const* const vhosts = value_of(listed);
    return vhosts == nullptr || !user.may_monitor() || std::ranges::any_of(*vhosts, [&](Vhost const& vhost) {
               return base::percent_encoded(vhost.name) == encoded_vhost;
           });
}

http::Result missing_or_forbidden(http::Result result, std::string_view path, Whoami const& user,
                                  std::function<http::Result(std::string const& path)> const& get)
{
    constexpr int k_ok = 200;
    constexpr int k_not_authorised = 401;
    auto const vhost = is_not_found(result) && !user.is_administrator() ? encoded_vhost_in(path) : std::nullopt;
    if (!vhost) {
        return result;
    }
    if (auto probed = path == access_probe(*vhost) ? result : get(access_probe(*vhost)); !is_not_found(probed)) {
        auto const* const response = std::get_if<http::Response>(&probed);
        return response != nullptr && response->status == k_ok ? result : probed;
    }
    if (!may_be_hidden(user, *vhost, read_vhosts(get(path::k_vhosts)))) {
        return result;
    }
    return http::Response{
        k_not_authorised,
        fmt::format(R"({{"error":"not_authorised","reason":"user has no permission in this vhost{}"}})",
                    user.may_monitor() ? "" : ", or it does not exist")};
}

} // namespace rmqha::management
