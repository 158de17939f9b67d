#include "cmd/client/consumers.hpp"

#include "flow/answers.hpp"
#include "flow/phrases.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "session/management.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <tuple>

namespace rmqha::cmd {

void answer_consumers(Context& context, session::Management& api, std::vector<flow::Client> const& clients,
                      flow::ClientChoice const& choice, ListStyle const& style)
{
    using output::Field;
    std::map<std::string, std::string> given_names;
    for (auto const& client : clients) {
        given_names[client.connection.name] = client.connection.given_name;
    }
    auto consumers = api.get(flow::k_consumers_path, management::read_consumers, "consumers");
    std::erase_if(consumers, [&](management::Consumer const& one) {
        return ((!choice.names.empty() || choice.idle_for) && !given_names.contains(one.connection)) ||
               (!choice.user.empty() && one.user != choice.user) ||
               (choice.queue && flow::QueueKey(one.vhost, one.queue) != *choice.queue);
    });
    std::ranges::sort(consumers, {},
                      [](auto const& one) { return std::tie(one.vhost, one.queue, one.connection, one.tag); });
    output::List list({{"vhost", output::Table::shared("VHOST")},
                       {"queue", {"QUEUE", output::Align::left, true}},
                       {"client", {"CLIENT"}},
                       {"name", {.heading = "NAME", .shrinkable = true, .folds = true}},
                       {"user", output::Table::shared("USER")},
                       {"prefetch", {"PREFETCH", output::Align::right}},
                       {"ack", output::Table::shared("ACK")},
                       {"state", output::Table::shared("STATE")},
                       {"tag", {"TAG", output::Align::left, true}, output::List::Default::not_in_table}});
    auto items = nlohmann::ordered_json::array();
    for (auto const& one : consumers) {
        auto const address = one.connection.empty() ? "" : flow::client_address(one.connection);
        auto const& name = given_names[one.connection];
        list.add({one.vhost, one.queue, Field::text_or_missing(address), Field::text_or_missing(name), one.user,
                  Field::count(one.prefetch), one.acknowledges ? "manual" : "auto",
                  one.is_waiting ? "waiting" : "active", one.tag});
        items.push_back({{"vhost", one.vhost},
                         {"queue", one.queue},
                         {"address", address},
                         {"client_name", name},
                         {"user", one.user},
                         {"channel", one.channel},
                         {"tag", one.tag},
                         {"prefetch", output::or_null<nlohmann::ordered_json>(one.prefetch)},
                         {"acknowledges", one.acknowledges},
                         {"active", !one.is_waiting}});
    }
    if (context.wants_table()) {
        answer_list(context, std::move(list), style, "no consumer found");
    } else if (context.format() == output::Format::json) {
        answer_json(context, output::document({{"consumers", items}}));
    } else {
        std::ranges::for_each(items, [&](auto const& item) { answer_json(context, item); });
    }
}

} // namespace rmqha::cmd
