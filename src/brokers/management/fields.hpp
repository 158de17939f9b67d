#pragma once

#include "base/told.hpp"
#include "management/answer.hpp"

#include <nlohmann/json_fwd.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <vector>

/// Members of JSON objects, read tolerantly: absent, null and odd values are empty. For the readers of answers only.
namespace rmqha::management {

/// Null when there is none, or the value is null.
nlohmann::json const* member(nlohmann::json const& object, char const* key);
/// An empty object when there is none.
nlohmann::json const& object_in(nlohmann::json const& object, char const* key);
std::string text(nlohmann::json const& object, char const* key);
base::Told<std::uint64_t> number(nlohmann::json const& object, char const* key);
base::Told<int> small_number(nlohmann::json const& object, char const* key);
base::Told<bool> truth(nlohmann::json const& object, char const* key);
base::Told<std::vector<std::string>> texts(nlohmann::json const& object, char const* key);

/// A user's tags: "a,b" up to RabbitMQ 3.8, a list since.
std::vector<std::string> tags(nlohmann::json const& object);

/// Of a queue with its statistics: the messages that a restart of its node deletes while the queue itself stays. These
/// are the ones that are not persistent, in a durable classic queue without mirrors.
base::Told<std::uint64_t> transient_messages_in(nlohmann::json const& queue);

/// "the answer is not a JSON array".
Problem unreadable(std::string const& wanted);

/// Hands everything in the list that `result` is to `take`, one after the other, so that no more than one is ever held
/// as JSON. What kept it from being a list; nothing when all went well.
std::optional<Problem> for_each_item(http::Result const& result,
                                     std::function<void(nlohmann::json const&)> const& take);

/// The same into a list, each read by `read`.
template <typename Value, typename Read>
Answer<std::vector<Value>> list_of(http::Result const& result, Read const& read)
{
    std::vector<Value> list;
    if (auto problem = for_each_item(result, [&](nlohmann::json const& item) { list.push_back(read(item)); })) {
        return *problem;
    }
    return list;
}

/// Whether it is an object with a name.
bool has_name(nlohmann::json const& item);

/// The same of what is listed by name: a list with anything else in it is no answer.
template <typename Value, typename Read>
Answer<std::vector<Value>> named_list_of(http::Result const& result, Read const& read)
{
    bool named = true;
    auto list = list_of<Value>(result, [&](nlohmann::json const& item) {
        named = named && has_name(item);
        return read(item);
    });
    if (value_of(list) != nullptr && !named) {
        return unreadable("a list of objects with names");
    }
    return list;
}

/// Leaves the first of those with the same name. Takes little memory, as the answer's text is still there.
template <typename Queue>
void drop_repeated(std::vector<Queue>& queues)
{
    std::vector<Queue const*> sorted;
    sorted.reserve(queues.size());
    for (Queue const& queue : queues) {
        sorted.push_back(&queue);
    }
    auto const key = [](Queue const* queue) { return std::tie(queue->vhost, queue->name); };
    std::ranges::stable_sort(sorted, [&](auto const* a, auto const* b) { return key(a) < key(b); });
    std::set<Queue const*> repeated;
    for (std::size_t i = 1; i < sorted.size(); ++i) {
        if (key(sorted[i]) == key(sorted[i - 1])) {
            repeated.insert(sorted[i]);
        }
    }
    std::erase_if(queues, [&](Queue const& queue) { return repeated.contains(&queue); });
}

/// The first of these fields that the object lacks; empty if it has all.
std::string missing_field(nlohmann::json const& object, std::span<char const* const> fields);

/// As list_of(), for objects that are written back or rebuilt: an absent field must not pass for an empty one.
template <typename Item, typename Read>
Answer<std::vector<Item>> complete_list_of(http::Result const& result, std::span<char const* const> fields, Read read)
{
    std::string missing;
    auto answer = list_of<Item>(result, [&](nlohmann::json const& item) {
        missing = missing.empty() ? missing_field(item, fields) : missing;
        return read(item);
    });
    return missing.empty() ? std::move(answer) : unreadable("a list with the field \"" + missing + "\"");
}

} // namespace rmqha::management
