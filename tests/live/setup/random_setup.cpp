#include "random_setup.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::test {
namespace {

using nlohmann::json;
using Names = std::vector<std::string>;

class Draw {
public:
    Draw(std::mt19937& random, std::string const& user, std::string const& version)
        : m_random(random), m_user(user), m_old(version.starts_with("3.8."))
    {
        for (auto const* const list : {"vhosts", "users", "permissions", "topic_permissions", "parameters",
                                       "global_parameters", "exchanges", "queues", "bindings", "policies"}) {
            m_root[list] = json::array();
        }
    }

    json definitions()
    {
        auto const users = some({"u1", "u 2", "ü3", "u/4"});
        add("users", {{"name", m_user}, {"tags", {"administrator"}}});
        for (auto const& user : users) {
            json entry{{"name", user}, {"tags", some({"management", "monitoring"})}, {"password", one_of({"a", "b"})}};
            if (!m_old) {
                entry["limits"] = one_of({json::object(), {{"max-channels", 5}}, {{"max-channels", 7}}});
            }
            add("users", entry);
        }
        add_vhost("/", users);
        for (auto const& vhost : some({"v1", "v/2", "vé 3"})) {
            add_vhost(vhost, users);
        }
        for (auto const& name : some({"g1", "g2"})) {
            add("global_parameters", {{"name", name}, {"value", {{"a", one_of({1, "x", {1, 2}})}}}});
        }
        for (auto& list : m_root) {
            std::shuffle(list.begin(), list.end(), m_random);
        }
        return std::move(m_root);
    }

private:
    bool chance(int percent) { return static_cast<int>(m_random() % 100) < percent; }

    json one_of(std::vector<json> const& values) { return values.at(m_random() % values.size()); }

    Names some(Names names)
    {
        std::erase_if(names, [this](auto const& /*name*/) { return chance(45); });
        return names;
    }

    void add(char const* list, json entry) { m_root[list].push_back(std::move(entry)); }

    void add_vhost(std::string const& vhost, Names const& users)
    {
        json entry{
            {"name", vhost},
            {"limits", one_of({json::object(), {{"max-queues", 20}}, {{"max-queues", 30}, {"max-connections", 9}}})}};
        if (vhost != "/" && !m_old) {
            entry["description"] = one_of({"", "a", "b"});
        }
        add("vhosts", entry);
        auto exchanges = some({"e1", "e/2", "e 3", "é4"});
        for (auto const& name : exchanges) {
            add("exchanges", {{"name", name},
                              {"vhost", vhost},
                              {"type", one_of({"direct", "topic", "fanout"})},
                              {"durable", true},
                              {"auto_delete", false},
                              {"internal", chance(20)},
                              {"arguments", one_of({json::object(), {{"alternate-exchange", "amq.fanout"}}})}});
        }
        auto const queues = some({"q1", "q/2", "q 3", "é4", "q5"});
        for (auto const& name : queues) {
            auto arguments = one_of({json::object(), {{"x-max-length", 5}}, {{"x-dead-letter-exchange", "dlx"}}});
            arguments["x-queue-type"] = chance(40) ? "quorum" : "classic"; // one that is not named stays as it is
            add("queues", {{"name", name},
                           {"vhost", vhost},
                           {"durable", true},
                           {"auto_delete", false},
                           {"arguments", arguments}});
        }
        exchanges.emplace_back("amq.topic");
        add_permissions(vhost, users, exchanges);
        add_bindings(vhost, exchanges, queues);
        add_policies(vhost);
    }

    void add_permissions(std::string const& vhost, Names const& users, Names const& exchanges)
    {
        auto granted = some(users);
        if (vhost != "v1") { // pruning never takes them away
            granted.push_back(m_user);
        }
        for (auto const& user : granted) {
            add("permissions", {{"user", user},
                                {"vhost", vhost},
                                {"configure", one_of({"", "^a", ".*"})},
                                {"write", ".*"},
                                {"read", one_of({".*", "^b"})}});
        }
        for (auto const& user : some(users)) {
            for (auto const& exchange : some(exchanges)) {
                add("topic_permissions", {{"user", user},
                                          {"vhost", vhost},
                                          {"exchange", exchange},
                                          {"write", one_of({"^a", ""})},
                                          {"read", ".*"}});
            }
        }
    }

    void add_bindings(std::string const& vhost, Names const& exchanges, Names const& queues)
    {
        for (auto const& source : exchanges) {
            for (auto const& queue : some(queues)) {
                for (auto const& key : some({"", "k.*", "a b/c+d"})) {
                    add("bindings", {{"source", source},
                                     {"vhost", vhost},
                                     {"destination", queue},
                                     {"destination_type", "queue"},
                                     {"routing_key", key},
                                     {"arguments", one_of({json::object(), {{"h", "é"}}})}});
                }
            }
        }
    }

    void add_policies(std::string const& vhost)
    {
        for (auto const& name : some({"p1", "p 2", "p3"})) {
            add("policies", {{"vhost", vhost},
                             {"name", name},
                             {"pattern", one_of({"^q", "e"})},
                             {"apply-to", "queues"},
                             {"priority", one_of({0, 1, 2})},
                             {"definition", one_of({{{"max-length", 7}}, {{"max-length", 9}, {"expires", 900000}}})}});
        }
        if (chance(40)) {
            add("parameters", {{"component", "operator_policy"},
                               {"vhost", vhost},
                               {"name", "cap"},
                               {"value",
                                {{"pattern", "^q"},
                                 {"apply-to", "queues"},
                                 {"priority", 1},
                                 {"definition", {{"max-length", one_of({50, 100})}}}}}});
        }
    }

    std::mt19937& m_random;
    std::string const& m_user;
    bool m_old;
    json m_root;
};

json without(json object, std::vector<char const*> const& members)
{
    for (auto const* const member : members) {
        object.erase(member);
    }
    return object;
}

bool has_text(json const& object, char const* member, char const* text)
{
    return object.value(member, json()) == text;
}

/// The limits of vhosts, which some versions have as a parameter, some with the vhost, and some as both.
void move_limits(json& root, std::set<json>& limits)
{
    for (auto& vhost : root["vhosts"]) {
        if (auto const own = vhost.value("limits", json::object()); !own.empty()) {
            limits.insert(json::object({{"vhost", vhost["name"]}, {"limits", own}}));
        }
        vhost = {{"name", vhost["name"]}};
    }
    for (auto const& parameter : root["parameters"]) {
        if (has_text(parameter, "component", "vhost-limits") && !parameter["value"].empty()) {
            limits.insert(json::object({{"vhost", parameter["vhost"]}, {"limits", parameter["value"]}}));
        }
    }
}

} // namespace

json random_setup(std::mt19937& random, std::string const& user, std::string const& version)
{
    return Draw(random, user, version).definitions();
}

json comparable(json definitions)
{
    std::map<std::string, std::set<json>> lists;
    move_limits(definitions, lists["limits"]);
    for (auto const* const list : {"vhosts", "permissions", "topic_permissions", "bindings", "policies"}) {
        lists[list] = definitions[list].get<std::set<json>>();
    }
    for (auto const& user : definitions["users"]) {
        auto const& tags = user["tags"];
        auto const list = tags.is_array() ? tags.get<std::set<std::string>>() : std::set<std::string>{};
        std::string text;
        for (auto const& tag : list) {
            text += (text.empty() ? "" : ",") + tag;
        }
        lists["users"].insert(json::object({{"name", user["name"]},
                                            {"tags", tags.is_array() ? text : tags.get<std::string>()},
                                            {"limits", user.value("limits", json::object())}}));
    }
    for (auto queue : definitions["queues"]) {
        if (has_text(queue["arguments"], "x-queue-type", "classic")) {
            queue["arguments"].erase("x-queue-type");
        }
        lists["queues"].insert(without(queue, {"type"}));
    }
    for (auto exchange : definitions["exchanges"]) {
        if (!exchange["name"].get<std::string>().starts_with("amq.")) {
            exchange.emplace("internal", false);
            lists["exchanges"].insert(exchange);
        }
    }
    for (auto const& parameter : definitions["parameters"]) {
        if (!has_text(parameter, "component", "vhost-limits")) {
            lists["parameters"].insert(parameter);
        }
    }
    for (auto const& parameter : definitions["global_parameters"]) {
        if (parameter["name"].get<std::string>().starts_with("g")) {
            lists["global_parameters"].insert(parameter);
        }
    }
    return lists;
}

} // namespace rmqha::test
