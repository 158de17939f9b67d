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
        std::uint64_t consumers = 0;
    };

    explicit BusyVhost(std::vector<std::string> const& names = {"jobs"})
    {
        for (auto const& name : names) {
            queues[name] = {.found = {.name = name, .arguments = classic_jobs().arguments}, .keys = {"a"}};
        }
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
    migration::Usage usage(std::string const& queue) override
    {
        act();
        return {queues.at(queue).messages.size(), queues.at(queue).consumers};
    }
    bool remove_unused(std::string const& queue, base::TimePoint since) override
    {
        act();
        waits.insert(since);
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
            bound.push_back(binding.destination.name);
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
    base::Failures run(std::size_t count, base::Job const& job) override { return base::run_parallel(count, {}, job); }
    base::TimePoint now() override { return base::TimePoint(std::chrono::seconds(acts)); }
    void pause(base::milliseconds /*time*/) override { act(); }
    migration::Pass move(std::string const& from, std::string const& to, migration::Expect /*expect*/) override
    {
        act();
        if (from == unreadable) {
            throw base::Error(base::ExitCode::denied, "no permission");
        }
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
    std::string unreadable;
    std::set<base::TimePoint> waits; ///< before deletions
    std::vector<std::string> bound;
    bool is_busy = true;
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
        if (is_busy) {
            publish();
        }
    }
};

void unheard(std::string const& /*text*/) {}

/// Under a policy that has to be kept off the spare queue.
migration::Batch batch_of(std::vector<std::string> const& names)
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
    migration::Batch batch;
    for (auto const& name : names) {
        batch.queues.push_back({.queue = name, .spare = k_spare});
        batch.queues.back().spare.shield->name = migration::shield_name(name);
    }
    return batch;
}

migration::Progress progress_of(migration::Batch const& batch)
{
    base::throw_first({batch.queues.front().failure});
    return batch.queues.front().progress;
}

migration::Progress replace(BusyVhost& vhost)
{
    auto batch = batch_of({"jobs"});
    migration::replace_queues(vhost, batch, unheard);
    return progress_of(batch);
}

migration::Progress restore(BusyVhost& vhost)
{
    migration::Batch batch{.queues = {{.queue = "jobs"}}};
    migration::restore_queues(vhost, batch, unheard);
    return progress_of(batch);
}

/// All that was published is in the queue.
bool has_everything(BusyVhost const& vhost, std::string const& queue = "jobs")
{
    auto const& messages = vhost.queues.at(queue).messages;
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
                restore(vhost);
            } catch (base::Interrupted const&) {
                interrupted = true;
                restore(vhost);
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

TEST_CASE("the queues of a batch wait together, and the batch can be interrupted anywhere")
{
    std::vector<std::string> const names{"a", "b", "c"};
    BusyVhost whole(names);
    auto batch = batch_of(names);
    migration::replace_queues(whole, batch, unheard);
    CHECK(whole.waits.size() == 2);
    for (int moment = 1; moment <= whole.acts; ++moment) {
        BusyVhost vhost(names);
        vhost.interrupted_at = moment;
        CHECK_THROWS_AS(migration::replace_queues(vhost, batch, unheard), base::Interrupted);
        migration::replace_queues(vhost, batch, unheard);
        CAPTURE(moment);
        CHECK(vhost.queues.size() == names.size());
        CHECK(vhost.policies.empty());
        for (auto const& name : names) {
            CHECK(vhost.queues.at(name).found.type == "quorum");
            CHECK(has_everything(vhost, name));
        }
    }
}

TEST_CASE("queues that fail do not hold up the others of their batch")
{
    std::vector<std::string> const names{"denied", "used1", "used2", "used3", "fine"};
    BusyVhost vhost(names);
    vhost.unreadable = "denied";
    for (auto const* const name : {"used1", "used2", "used3"}) {
        vhost.queues.at(name).consumers = 1;
    }
    auto batch = batch_of(names);
    migration::replace_queues(vhost, batch, unheard);
    for (auto const& one : batch.queues) {
        CAPTURE(one.queue);
        CHECK(one.failure.has_value() == (one.queue != "fine"));
        CHECK(vhost.queues.at(one.queue).found.type == (one.failure ? "classic" : "quorum"));
        CHECK(has_everything(vhost, one.queue));
    }
}

TEST_CASE("shards get their bindings back in order, also if only some of them are busy")
{
    std::vector<std::string> const names{"s1", "s2"};
    BusyVhost vhost(names);
    vhost.is_busy = false;
    auto batch = batch_of(names);
    batch.binds_in_order = true;
    migration::replace_queues(vhost, batch, [&](std::string const& step) {
        if (step == "s2: moving messages to s2.rmqha") {
            vhost.queues.at("s1.rmqha").messages.push_back(0);
        }
    });
    CHECK(vhost.bound == std::vector<std::string>{"s1.rmqha", "s2.rmqha", "s1", "s2"});
}

TEST_CASE("a replacement that is complete is not rolled back without a plan for that")
{
    BusyVhost vhost;
    replace(vhost);
    CHECK_THROWS_WITH(restore(vhost), Catch::Contains("not a classic queue"));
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
