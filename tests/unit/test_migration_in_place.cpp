#include "base/error.hpp"
#include "base/stop.hpp"
#include "migration/arguments.hpp"
#include "migration/in_place.hpp"
#include "support/catch.hpp"

#include <algorithm>
#include <map>
#include <set>

using namespace rmqha;

namespace {

using Keys = std::set<std::string>;

topology::Queue classic_jobs()
{
    return {.name = "jobs", .arguments = {{"x-max-priority", "5"}, {"x-max-length", "9"}}};
}

/// A vhost in memory with an exchange that somebody publishes to before and after everything that is done.
class BusyVhost final : public migration::VhostClient {
public:
    struct Queue {
        topology::Queue found;
        Keys keys{}; ///< of its bindings
        std::vector<int> messages{};
        int consumers = 0;
    };

    BusyVhost()
    {
        queues["jobs"] = {.found = classic_jobs(), .keys = {"a"}};
        publish();
    }

    std::optional<topology::Queue> find(std::string const& queue) override
    {
        act();
        auto const found = queues.find(queue);
        return found == queues.end() ? std::nullopt : std::optional(found->second.found);
    }
    void declare(std::string const& queue, topology::Arguments const& arguments) override
    {
        act();
        auto const type = topology::string_in(arguments.at("x-queue-type"));
        queues.try_emplace(queue, Queue{.found = {.name = queue, .type = type, .arguments = arguments}});
    }
    bool is_idle(std::string const& /*queue*/) override { return false; }
    bool remove_unused(std::string const& queue) override
    {
        act();
        auto const& there = queues.at(queue);
        bool const unused = there.messages.empty() && there.consumers == 0;
        if (unused) {
            queues.erase(queue);
        }
        return unused;
    }
    std::vector<topology::Binding> bindings(std::string const& queue) override
    {
        act();
        std::vector<topology::Binding> all;
        for (auto const& key : queues.at(queue).keys) {
            all.push_back({.source = "events", .destination = {topology::Kind::queue, queue}, .routing_key = key});
        }
        return all;
    }
    void bind(std::vector<topology::Binding> const& bindings) override
    {
        for (auto const& binding : bindings) {
            act();
            queues.at(binding.destination.name).keys.insert(binding.routing_key);
        }
    }
    void unbind(std::vector<topology::Binding> const& bindings) override
    {
        for (auto const& binding : bindings) {
            act();
            queues.at(binding.destination.name).keys.erase(binding.routing_key);
        }
    }
    void set_policy(management::Policy const& policy) override
    {
        act();
        policies.insert(policy.name);
    }
    void remove_policy(std::string const& name) override
    {
        act();
        policies.erase(name);
    }
    migration::Pass move(std::string const& from, std::string const& to) override
    {
        act();
        if (to == full) {
            return {.target_full = true};
        }
        auto const moved = std::exchange(queues.at(from).messages, {});
        std::ranges::copy(moved, std::back_inserter(queues.at(to).messages));
        return {.moved = moved.size()};
    }

    std::map<std::string, Queue> queues;
    std::set<std::string> policies;
    std::string full; ///< the queue that refuses what is moved to it
    int published = 0;
    int acts = 0;
    int interrupted_at = 0; ///< before this act; 0: never

private:
    void publish()
    {
        ++published;
        for (auto& [name, queue] : queues) {
            if (!queue.keys.empty()) {
                queue.messages.push_back(published);
            }
        }
    }
    void act()
    {
        if (++acts == interrupted_at) {
            throw base::Interrupted{};
        }
        publish();
    }
};

void unheard(std::string const& /*text*/) {}

/// Under a policy that has to be kept off the spare queue.
migration::Progress replace(BusyVhost& vhost)
{
    static auto const k_spare = [] {
        topology::Model const model(
            {.version = "3.13.7",
             .vhost = "/",
             .queues = {classic_jobs()},
             .policies = {{.vhost = "/", .name = "all", .pattern = "", .definition = {{"expires", "9"}}}}});
        return migration::spare_for(model, classic_jobs(),
                                    {.successor = migration::quorum_arguments(classic_jobs().arguments)});
    }();
    REQUIRE(k_spare.shield);
    return migration::replace_queue(vhost, "jobs", k_spare, unheard);
}

/// All that was published is in the queue.
bool has_everything(BusyVhost const& vhost)
{
    auto const& messages = vhost.queues.at("jobs").messages;
    return std::set<int>(messages.begin(), messages.end()).size() == static_cast<std::size_t>(vhost.published);
}

} // namespace

TEST_CASE("a classic queue becomes a quorum queue of the same name, with its bindings and every message")
{
    BusyVhost vhost;
    replace(vhost);
    CHECK(vhost.queues.size() == 1);
    auto const& queue = vhost.queues.at("jobs");
    CHECK(queue.found.type == "quorum");
    CHECK(queue.found.arguments ==
          management::PolicyDefinition{{"x-max-length", "9"}, {"x-queue-type", R"("quorum")"}});
    CHECK(queue.keys == Keys{"a"});
    CHECK(vhost.policies.empty());
    CHECK(has_everything(vhost));
}

TEST_CASE("replacing a queue can be interrupted anywhere, and goes on without losing a message")
{
    BusyVhost whole;
    replace(whole);
    for (int moment = 1; moment <= whole.acts; ++moment) {
        BusyVhost vhost;
        vhost.interrupted_at = moment;
        CHECK_THROWS_AS(replace(vhost), base::Interrupted);
        replace(vhost);
        CAPTURE(moment);
        CHECK(vhost.queues.size() == 1);
        CHECK(vhost.queues.at("jobs").found.type == "quorum");
        CHECK(vhost.policies.empty());
        CHECK(has_everything(vhost));
    }
}

TEST_CASE("rolling back leaves the classic queue as it was, with every message, wherever either is interrupted")
{
    BusyVhost whole;
    auto const before = whole.queues.at("jobs").found.arguments;
    replace(whole);
    int declared_again = 0;
    for (int moment = 1; moment < whole.acts; ++moment) {
        for (int later = 1;; ++later) { // the rolling back, too, ends at each moment
            BusyVhost vhost;
            vhost.interrupted_at = moment;
            CHECK_THROWS_AS(replace(vhost), base::Interrupted);
            if (!vhost.queues.contains("jobs.rmqha")) {
                break; // not begun, or all done
            }
            bool const deleted = !vhost.queues.contains("jobs") || vhost.queues.at("jobs").found.type != "classic";
            vhost.interrupted_at = moment + later;
            bool interrupted = false;
            try {
                migration::restore_queue(vhost, "jobs", unheard);
            } catch (base::Interrupted const&) {
                interrupted = true;
                migration::restore_queue(vhost, "jobs", unheard);
            }
            CAPTURE(moment, later);
            CHECK(vhost.queues.size() == 1);
            auto arguments = vhost.queues.at("jobs").found.arguments;
            CHECK(vhost.queues.at("jobs").found.type == "classic");
            CHECK(arguments.erase("x-queue-type") == (deleted ? 1 : 0));
            CHECK(arguments == before);
            CHECK(vhost.queues.at("jobs").keys == Keys{"a"});
            CHECK(vhost.policies.empty());
            CHECK(has_everything(vhost));
            if (!interrupted) {
                declared_again += deleted ? 1 : 0;
                break;
            }
        }
    }
    CHECK(declared_again > 3);
}

TEST_CASE("a queue that still has consumers is not replaced")
{
    BusyVhost vhost;
    vhost.queues.at("jobs").consumers = 1;
    CHECK_THROWS_WITH(replace(vhost), Catch::Contains("or has consumers"));
    CHECK(vhost.queues.size() == 1); // and it is in service again
    CHECK(vhost.queues.at("jobs").keys == Keys{"a"});
    CHECK(has_everything(vhost));
    vhost.queues.at("jobs").consumers = 0;
    replace(vhost);
    CHECK(has_everything(vhost));
}

TEST_CASE("the backlog of a queue that is replaced stays in front of what is published meanwhile")
{
    BusyVhost vhost;
    replace(vhost);
    CHECK(vhost.queues.at("jobs").messages.front() == 1);
}

TEST_CASE("messages that a full quorum queue refuses wait in the spare queue for the next run")
{
    BusyVhost vhost;
    vhost.full = "jobs";
    CHECK(replace(vhost) == migration::Progress::queue_full);
    CHECK(vhost.queues.at("jobs").keys == Keys{"a"});
    CHECK(vhost.queues.at("jobs.rmqha").keys.empty());
    CHECK(vhost.policies.size() == 1);
    vhost.full.clear();
    CHECK(replace(vhost) == migration::Progress::complete);
    CHECK(has_everything(vhost));
}

TEST_CASE("a replacement that is complete is not rolled back without a plan for that")
{
    BusyVhost vhost;
    replace(vhost);
    CHECK_THROWS_WITH(migration::restore_queue(vhost, "jobs", unheard), Catch::Contains("not a classic queue"));
}

TEST_CASE("the arguments of a quorum queue are those of the classic one, without what it refuses or misunderstands")
{
    CHECK(migration::quorum_arguments({{"x-queue-mode", R"("lazy")"},
                                       {"x-queue-master-locator", R"("min-masters")"},
                                       {"x-overflow", R"("reject-publish-dlx")"},
                                       {"x-message-ttl", "1000"},
                                       {"x-other", "true"}}) ==
          management::PolicyDefinition{{"x-message-ttl", "1000"},
                                       {"x-other", "true"},
                                       {"x-overflow", R"("reject-publish")"},
                                       {"x-queue-leader-locator", R"("balanced")"},
                                       {"x-queue-type", R"("quorum")"}});
}
