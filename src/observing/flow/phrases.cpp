#include "flow/phrases.hpp"

#include "base/shell.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <cmath>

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

std::string close_command(std::vector<std::string> const& names)
{
    std::string command = "rmqha client close";
    for (auto const& name : names) {
        command += " " + base::shell_word(client_address(name));
    }
    return command;
}

std::string queue_command(std::string_view verb, QueueKey const& queue, std::string const& options,
                          std::string const& second_queue)
{
    auto const names =
        base::shell_word(queue.second) + (second_queue.empty() ? "" : " " + base::shell_word(second_queue));
    auto const more = options.empty() ? "" : " " + options;
    return fmt::format("rmqha queue {} --vhost {}{}", verb, base::shell_word(queue.first),
                       queue.second.starts_with('-') ? more + " -- " + names : " " + names + more);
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

std::string head_remedy(QueueKey const& queue)
{
    return fmt::format(
        "messages expire only at the head of a queue, so a long expiration holds back all behind it; to "
        "see that of the first: rmqha consume --vhost {} --peek --count 1 --format '{{expiration}}' {}{}",
        base::shell_word(queue.first), queue.second.starts_with('-') ? "-- " : "", base::shell_word(queue.second));
}

} // namespace rmqha::flow
