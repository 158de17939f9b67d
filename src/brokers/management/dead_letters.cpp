#include "management/dead_letters.hpp"

#include "base/json.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::management {
namespace {

/// The lower of the queue's own limit and that of its policies; nothing when there is neither.
std::optional<std::uint64_t> length_limit(nlohmann::json const& queue, std::string const& key)
{
    std::optional<std::uint64_t> lowest;
    for (auto const& limit : {number(object_in(queue, "arguments"), ("x-" + key).c_str()),
                              number(object_in(queue, "effective_policy_definition"), key.c_str())}) {
        if (limit) {
            lowest = std::min(lowest.value_or(*limit), *limit);
        }
    }
    return lowest;
}

} // namespace

Answer<DeadLetters> read_dead_letters(http::Result const& result, std::uint64_t held)
{
    if (auto problem = problem_in(result)) {
        return *problem;
    }
    auto const queue = base::parsed_json<nlohmann::json>(std::get<http::Response>(result).body);
    if (!has_name(queue)) {
        return unreadable("that of a queue");
    }
    DeadLetters letters{.bytes = number(queue, "message_bytes_dlx"),
                        .max_length = length_limit(queue, "max-length"),
                        .max_length_bytes = length_limit(queue, "max-length-bytes")};
    constexpr auto* k_keeps = "at-least-once";
    if (auto const counted = number(queue, "messages_dlx")) {
        letters.messages = *counted;
    } else if (text(object_in(queue, "arguments"), "x-dead-letter-strategy") == k_keeps ||
               text(object_in(queue, "effective_policy_definition"), "dead-letter-strategy") == k_keeps) {
        letters.messages = held;
    } else if (member(queue, "effective_policy_definition") == nullptr) {
        return Problem{Problem::Kind::failed, "the broker reports no statistics of the queue"};
    }
    return letters;
}

} // namespace rmqha::management
