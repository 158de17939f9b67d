#include "management/site_objects.hpp"
#include "topology/dead_letters.hpp"
#include "topology/difference.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

namespace rmqha::topology {

namespace {

/// `queue "a"`, `queues "a", "b" and 3 more`.
std::string queues_text(std::vector<std::string> const& names)
{
    constexpr std::size_t k_shown = 2;
    auto const shown = std::span(names).first(std::min(names.size(), k_shown));
    return fmt::format("{} \"{}\"{}", names.size() == 1 ? "queue" : "queues", fmt::join(shown, "\", \""),
                       names.size() > k_shown ? fmt::format(" and {} more", names.size() - k_shown) : "");
}

/// A message that this binding matches.
Message example_for(Binding const& binding)
{
    auto key = binding.routing_key;
    std::ranges::replace_if(
        key, [](char c) { return c == '*' || c == '#'; }, '\x01');
    return {.exchange = binding.source, .routing_key = key, .headers = binding.arguments};
}

class Comparison {
public:
    Comparison(Model const& before, Model const& after) : m_before(before), m_after(after) {}

    std::vector<Difference> differences()
    {
        for (auto const& queue : m_before.topology().queues) {
            compare(queue);
        }
        for (auto const& exchange : m_before.topology().exchanges) {
            compare(exchange);
        }
        compare_bindings();
        for (auto& one : m_found) {
            one.vhost = m_after.topology().vhost;
        }
        std::ranges::stable_sort(m_found, std::greater(), &Difference::impact);
        return std::move(m_found);
    }

private:
    /// What becomes of messages that reached some queues, and would not reach them any more.
    struct Diversion {
        Impact impact = Impact::change;
        std::string text; ///< "no longer reach queue "a", and are dropped"
    };

    void append(std::vector<Difference> more) { std::ranges::move(more, std::back_inserter(m_found)); }

    void add_unknown(Object const& object, std::vector<Unknown> unknown, std::vector<Unknown> const& more)
    {
        std::ranges::copy_if(more, std::back_inserter(unknown),
                             [&, known = unknown](Unknown const& one) { return std::ranges::count(known, one) == 0; });
        append(unknowns_of(object, unknown));
    }

    /// Many queues share a dead-letter exchange, and many bindings a key: each message is routed once.
    std::optional<Diversion> const& diversion(Message const& old_way, Message const& new_way)
    {
        auto const [place, is_new] = m_diversions.try_emplace(
            {old_way.exchange, old_way.routing_key, old_way.headers, new_way.exchange, new_way.routing_key});
        if (!is_new) {
            return place->second;
        }
        auto const reached = m_after.route(new_way).queues;
        std::vector<std::string> missed;
        std::ranges::set_difference(m_before.route(old_way).queues, reached, std::back_inserter(missed));
        if (!missed.empty()) {
            bool const open = !new_way.routing_key; // other keys may still be routed, but not these
            auto const rest = reached.empty() ? std::string(", and are dropped")
                              : open          ? std::string()
                                              : "; they go to " + queues_text({reached.begin(), reached.end()});
            place->second = {.impact = reached.empty() || open ? Impact::loss : Impact::change,
                             .text = fmt::format("no longer reach {}{}", queues_text(missed), rest)};
        }
        return place->second;
    }

    void compare(Queue const& queue)
    {
        Object const object{Kind::queue, queue.name};
        auto const* const next = m_after.queue(queue.name);
        auto const before = m_before.behavior(queue);
        if (next == nullptr) {
            return;
        }
        auto const after = m_after.behavior(*next);
        append(topology::differences(object, before, after));
        if (queue != *next) {
            add_unknown(object, before.unknown, after.unknown);
        } else {
            add_policy_unknowns(object, before.unknown, after.unknown);
        }
        if (!before.dead_letter_exchange || !after.dead_letter_exchange) {
            return;
        }
        if (before.dead_letter_routing_key && !after.dead_letter_routing_key && !dead_end_of(m_before, queue)) {
            if (auto const end = dead_end_of(m_after, *next)) { // an open key would seem to go anywhere
                m_found.push_back({.impact = Impact::loss,
                                   .object = object,
                                   .key = "dead-letters",
                                   .text = "dead letters keep their own key, and go to " + end->target});
                return;
            }
        }
        // The default exchange routes no message whose key is open.
        auto const letters = before.dead_letter_exchange->empty()
                                 ? dead_letters_of(m_before, queue)
                                 : std::vector<Message>{{*before.dead_letter_exchange, before.dead_letter_routing_key}};
        for (auto const& letter : letters) {
            auto const own_key = before.dead_letter_routing_key ? std::nullopt : letter.routing_key;
            auto const& key = after.dead_letter_routing_key ? after.dead_letter_routing_key : own_key;
            if (auto const& found = letter.routing_key == queue.name && own_key
                                        ? std::nullopt
                                        : diversion(letter, {*after.dead_letter_exchange, key})) {
                m_found.push_back({.impact = found->impact,
                                   .object = object,
                                   .key = "dead-letters",
                                   .text = "dead letters " + found->text});
            }
        }
    }

    /// Of an object that stays as it is, only what policies add or take away is a change.
    void add_policy_unknowns(Object const& object, std::vector<Unknown> const& before,
                             std::vector<Unknown> const& after)
    {
        std::vector<Unknown> changed;
        std::ranges::copy_if(after, std::back_inserter(changed),
                             [&](Unknown const& one) { return std::ranges::count(before, one) == 0; });
        std::ranges::copy_if(before, std::back_inserter(changed), [&](Unknown const& one) {
            return std::ranges::count(after, one) == 0 && !one.key.starts_with("policy-"); // a tie that ends is none
        });
        append(unknowns_of(object, changed));
    }

    void compare(Exchange const& exchange)
    {
        Object const object{Kind::exchange, exchange.name};
        auto const* const next = m_after.exchange(exchange.name);
        auto const before = m_before.behavior(exchange);
        if (next == nullptr) {
            if (exchange.auto_delete && !management::is_site_object(exchange.name) &&
                !m_before.bindings_from(exchange.name).empty()) {
                m_found.push_back(
                    {.object = object,
                     .key = "auto-delete",
                     .text = "it is deleted with its last binding, and its publishers then get an error"});
            }
            return;
        }
        auto const after = m_after.behavior(*next);
        if (exchange != *next) {
            add_unknown(object, before.unknown, after.unknown);
        } else {
            add_policy_unknowns(object, before.unknown, after.unknown);
        }
        if (before.federation != after.federation) {
            m_found.push_back(
                {.object = object,
                 .key = "federation",
                 .text = after.federation ? fmt::format("it is federated from \"{}\"", *after.federation)
                                          : "it is no longer federated",
                 .remedy =
                     after.federation
                         ? ""
                         : "What waits in the queue of its link will not arrive here: let the link empty it first."});
        }
        if (before.alternate_exchange) {
            compare_unroutable(object, *before.alternate_exchange, after.alternate_exchange);
        }
    }

    void compare_unroutable(Object const& object, std::string const& before, std::optional<std::string> const& after)
    {
        if (!after) {
            m_found.push_back({.impact = Impact::loss,
                               .object = object,
                               .key = "alternate-exchange",
                               .text = fmt::format("unroutable messages no longer go to exchange \"{}\"", before)});
        } else if (auto const& found = diversion({before}, {*after})) {
            m_found.push_back({.impact = found->impact,
                               .object = object,
                               .key = "alternate-exchange",
                               .text = "unroutable messages " + found->text});
        }
    }

    void compare_bindings()
    {
        using Identity = std::tuple<std::string const&, Object const&, std::string const&, Arguments const&>;
        auto const identity = [](Binding const& one) {
            return Identity(one.source, one.destination, one.routing_key, one.arguments);
        };
        std::set<Identity> kept;
        for (auto const& one : m_after.topology().bindings) {
            kept.insert(identity(one));
        }
        std::set<std::pair<std::string, std::string>> reported;
        for (auto const& one : m_before.topology().bindings) {
            auto const* const source = m_before.exchange(one.source);
            auto const* const next = m_after.exchange(one.source);
            if (source == nullptr ||
                (kept.contains(identity(one)) && next != nullptr && routing_type(*next) == routing_type(*source))) {
                continue;
            }
            bool const keyed = routing_type(*source) == "direct" || routing_type(*source) == "topic";
            auto example = example_for(one);
            if (routing_type(*source) != "headers") {
                example.headers.reset();
            }
            if (routing_type(*source) == "fanout") { // one route for all its bindings
                example.routing_key = "";
            }
            auto const& found = diversion(example, example);
            if (!found) {
                continue;
            }
            auto text = fmt::format("messages {}{}", keyed ? fmt::format("with key \"{}\" ", one.routing_key) : "",
                                    found->text);
            if (reported.emplace(one.source, text).second) {
                m_found.push_back({.impact = found->impact,
                                   .object = {Kind::exchange, one.source},
                                   .key = "route",
                                   .text = std::move(text)});
            }
        }
    }

    using Key = std::optional<std::string>;

    Model const& m_before;
    Model const& m_after;
    std::map<std::tuple<std::string, Key, std::optional<Arguments>, std::string, Key>, std::optional<Diversion>>
        m_diversions;
    std::vector<Difference> m_found;
};

} // namespace

std::vector<Difference> differences(Model const& before, Model const& after)
{
    return Comparison(before, after).differences();
}

} // namespace rmqha::topology
