#include "recover/census.hpp"

#include <charconv>
#include <set>

namespace rmqha::recover {
namespace {

/// Removes all up to and including `mark`, and returns what stood before it.
std::string_view take_until(std::string_view& text, std::string_view mark)
{
    auto const before = text.substr(0, text.find(mark));
    text.remove_prefix(std::min(text.size(), before.size() + mark.size()));
    return before;
}

/// Removes the next binary as Erlang prints it, <<"a">> or <<97,1>>, and returns its bytes.
std::string take_binary(std::string_view& text)
{
    take_until(text, "<<");
    std::string bytes;
    if (text.starts_with('"')) {
        for (text.remove_prefix(1); text.size() > 1 && text.front() != '"'; text.remove_prefix(1)) {
            text.remove_prefix(text.front() == '\\' ? 1 : 0);
            bytes += text.front();
        }
        return bytes;
    }
    for (auto numbers = take_until(text, ">>"); !numbers.empty();) {
        auto number = take_until(numbers, ",");
        number.remove_prefix(std::min(number.size(), number.find_first_not_of(" \n")));
        unsigned byte = 0;
        std::from_chars(number.data(), number.data() + number.size(), byte);
        bytes += static_cast<char>(byte);
    }
    return bytes;
}

} // namespace

std::vector<std::string> stored_queues_command(std::string const& directory)
{
    std::vector<std::string> argv{"find", directory + "/msg_stores", directory + "/quorum"};
    argv.insert(argv.end(), {"(", "-name", ".queue_name", "-o", "-name", "config", ")", "-exec", "cat", "{}", "+"});
    return argv;
}

std::vector<ReplicaGroup> parse_stored_queues(std::string_view output, std::string const& node)
{
    std::vector<ReplicaGroup> queues;
    std::set<QueueKey> seen;
    for (auto text = output; take_until(text, "VHOST: "), !text.empty();) {
        std::string const vhost(take_until(text, "\nQUEUE: "));
        auto const line = take_until(text, "\n");
        std::string const name(line.substr(0, line.find('\0'))); // each priority has files of its own, and follows that
        if (seen.emplace(vhost, name).second) {
            queues.push_back(
                {.kind = ReplicaGroup::Kind::classic, .vhost = vhost, .name = name, .members = {{.node = node}}});
        }
    }
    for (auto text = output; take_until(text, "queue_resource =>"), !text.empty();) {
        queues.push_back({.vhost = take_binary(text), .name = take_binary(text), .members = {{.node = node}}});
    }
    return queues;
}

} // namespace rmqha::recover
