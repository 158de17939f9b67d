#include "migration/in_place.hpp"

#include "migration/arguments.hpp"

#include "base/error.hpp"
#include "base/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::migration {

namespace {

// The spare queue's arguments that say what the new queue is to be declared with, and what the old one was: once that
// is deleted, nothing else does. Brokers keep arguments that they do not know.
constexpr auto k_wanted = "x-rmqha-arguments";
constexpr auto k_classic = "x-rmqha-classic";

/// Never a moment without a route: a message in between may arrive twice.
void hand_bindings_over(Site& site, std::string const& from, std::string const& to)
{
    auto const bindings = site.bindings(from);
    for (auto const& binding : bindings) {
        site.bind(to, binding);
    }
    for (auto const& binding : bindings) {
        site.unbind(from, binding);
    }
}

/// The spare queue has no limits of its own: nothing in it may expire or be dropped.
void declare_spare(Site& site, Replacement const& wanted, FoundQueue const& old)
{
    auto const noted = [](management::PolicyDefinition const& arguments) {
        return base::json_text(nlohmann::json(json_text(arguments)));
    };
    auto classic = old.arguments;
    classic["x-queue-type"] = R"("classic")"; // whatever type the vhost gives queues without it
    site.declare(spare_name(wanted.queue), {{"x-queue-type", R"("quorum")"},
                                            {k_wanted, noted(quorum_arguments(old.arguments, wanted.added_arguments))},
                                            {k_classic, noted(classic)}});
}

management::PolicyDefinition noted_arguments(FoundQueue const& spare, char const* key)
{
    management::PolicyDefinition arguments;
    auto const found = spare.arguments.find(key);
    auto const text =
        found == spare.arguments.end() ? nlohmann::json() : base::parsed_json<nlohmann::json>(found->second);
    auto const json = text.is_string() ? base::parsed_json<nlohmann::json>(text.get<std::string>()) : nlohmann::json();
    if (!json.is_object()) {
        throw base::Error(base::ExitCode::data, "the spare queue was not made by this command",
                          "Move its messages with `rmqha queue move`, delete it, and run the command again.");
    }
    for (auto const& [name, value] : json.items()) {
        arguments[name] = base::json_text(value);
    }
    return arguments;
}

void empty_and_remove(Site& site, std::string const& from, std::string const& to)
{
    constexpr int k_most_rounds = 10;
    for (int round = 0; round < k_most_rounds; ++round) {
        site.move(from, to);
        if (site.remove_unused(from)) {
            return;
        }
    }
    throw base::Error(base::ExitCode::unavailable,
                      fmt::format("queue \"{}\" still receives messages, or has consumers", from),
                      "Messages sent through the default exchange cannot be redirected. Stop these publishers and all "
                      "consumers, then run the same command again.");
}

} // namespace

std::string spare_name(std::string const& queue)
{
    return queue + ".rmqha";
}

void replace_queue(Site& site, Replacement const& wanted, Note const& note)
{
    auto const& queue = wanted.queue;
    auto const spare = spare_name(queue);
    auto const now = site.find(queue);
    auto aside = site.find(spare);
    if (!now && !aside) {
        throw base::Error(base::ExitCode::no, fmt::format("queue \"{}\": no such queue", queue),
                          "See `rmqha queue list`.");
    }
    if (now && now->type == "classic") {
        if (!aside) {
            declare_spare(site, wanted, *now);
            aside = site.find(spare);
        }
        note(fmt::format("{}: moving messages to {}", queue, spare));
        hand_bindings_over(site, queue, spare);
        empty_and_remove(site, queue, spare);
    }
    if (!aside) {
        return; // it is done
    }
    if (!now || now->type == "classic") {
        site.declare(queue, noted_arguments(*aside, k_wanted)); // at once: publishers may use the default exchange
    }
    note(fmt::format("{}: is a quorum queue now; moving messages back", queue));
    hand_bindings_over(site, spare, queue);
    empty_and_remove(site, spare, queue);
}

void restore_queue(Site& site, std::string const& queue, Note const& note)
{
    auto const spare = spare_name(queue);
    auto const now = site.find(queue);
    auto const aside = site.find(spare);
    if (!aside) {
        note(fmt::format("{}: nothing to roll back", queue));
        return;
    }
    if (!now || now->type != "classic") {
        auto const classic = noted_arguments(*aside, k_classic);
        if (now) {
            note(fmt::format("{}: moving messages to {}", queue, spare));
            site.move(spare, queue); // what is left there is older
            hand_bindings_over(site, queue, spare);
            empty_and_remove(site, queue, spare);
        }
        site.declare(queue, classic);
    }
    note(fmt::format("{}: is a classic queue; moving messages back from {}", queue, spare));
    hand_bindings_over(site, spare, queue);
    empty_and_remove(site, spare, queue);
}

std::vector<std::string> steps_to_replace(std::string const& queue)
{
    auto const spare = spare_name(queue);
    return {fmt::format("declare the quorum queue \"{}\"", spare),
            fmt::format(R"(bind it like "{}", then remove the bindings of "{}")", queue, queue),
            fmt::format("move all messages to \"{}\"", spare),
            fmt::format(R"(delete "{}" if it is empty and unused, and declare it as a quorum queue)", queue),
            fmt::format("bind it again, then remove the bindings of \"{}\"", spare),
            fmt::format("move all messages back, and delete \"{}\"", spare)};
}

} // namespace rmqha::migration
