#include "flow/phrases.hpp"

#include "base/shell.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <cmath>
#include <ranges>

namespace rmqha::flow {

std::string client_address(std::string const& connection)
{
    return connection.substr(0, connection.find(" -> "));
}

std::string connection_text(Connection const& connection)
{
    auto const address = client_address(connection.name);
    auto const user = connection.user.empty() ? "" : fmt::format(R"(user "{}")", connection.user);
    if (connection.given_name.empty()) {
        return fmt::format("connection {}{}", address, user.empty() ? "" : " (" + user + ")");
    }
    return fmt::format(R"(connection "{}" ({}{}))", connection.given_name, address, user.empty() ? "" : ", " + user);
}

std::string connections_text(std::vector<std::string> const& names, Facts const& facts)
{
    auto const known = facts.connections.find(names.front());
    auto text = connection_text(known != facts.connections.end() ? known->second : Connection{.name = names.front()});
    return names.size() > 1 ? fmt::format("{} and {} more", text, names.size() - 1) : text;
}

base::Advice close_command(std::vector<std::string> const& names)
{
    return base::command("rmqha client close {}",
                         names | std::views::transform(client_address) | std::ranges::to<std::vector>());
}

base::Advice queue_command(std::string_view pattern, QueueKey const& queue)
{
    auto const options = std::min(pattern.find(" --"), pattern.size());
    return base::command(fmt::format("{} --vhost {{}} {{name}}{}", pattern.substr(0, options), pattern.substr(options)),
                         queue.first, queue.second);
}

std::string rate_text(double per_second)
{
    constexpr double k_whole_from = 9.95;
    if (per_second > 0 && per_second < k_whole_from) {
        return fmt::format("{:.1f}/s", std::max(per_second, 0.1));
    }
    return base::format_count(static_cast<std::uint64_t>(std::llround(std::max(per_second, 0.0)))) + "/s";
}

std::string span_text(Time::duration span)
{
    auto const seconds = std::chrono::round<std::chrono::seconds>(span);
    return seconds < std::chrono::minutes(1) ? fmt::format("{}s", seconds.count()) : base::format_duration(seconds);
}

base::Advice head_remedy(QueueKey const& queue)
{
    return "messages expire only at the head of a queue, so a long expiration holds back all behind it; to see that of "
           "the first: " +
           base::command("rmqha consume --vhost {} --peek --count 1 --format '{expiration}' {name}", queue.first,
                         queue.second);
}

} // namespace rmqha::flow
