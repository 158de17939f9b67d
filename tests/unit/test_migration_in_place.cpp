#include "migration/arguments.hpp"
#include "migration/in_place.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"
#include "support/catch.hpp"

#include <algorithm>
#include <map>
#include <set>

using namespace rmqha;
using migration::Binding;
using migration::FoundQueue;

namespace {

/// A vhost in memory with an exchange that somebody publishes to before and after everything that is done.
class BusyVhost final : public migration::Site {
public:
    struct Queue {
        FoundQueue found;
        std::vector<Binding> bindings;
        std::vector<int> messages;
        int consumers = 0;
    };

    BusyVhost()
    {
        queues["jobs"] = {.found = {.type = "classic", .arguments = {{"x-max-priority", "5"}, {"x-max-length", "9"}}},
                          .bindings = {{"events", "a"}},
                          .messages = {}};
        publish();
    }

    std::optional<FoundQueue> find(std::string const& queue) override
    {
        act();
        auto const found = queues.find(queue);
        return found == queues.end() ? std::nullopt : std::optional(found->second.found);
    }
    void declare(std::string const& queue, management::PolicyDefinition const& arguments) override
    {
        act();
        auto const& type = arguments.at("x-queue-type");
        queues.try_emplace(queue, Queue{.found = {.type = type.substr(1, type.size() - 2), .arguments = arguments}});
    }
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
    std::vector<Binding> bindings(std::string const& queue) override
    {
        act();
        return queues.at(queue).bindings;
    }
    void bind(std::string const& queue, Binding const& binding) override
    {
        act();
        auto& all = queues.at(queue).bindings;
        if (std::ranges::find(all, binding) == all.end()) {
            all.push_back(binding);
        }
    }
    void unbind(std::string const& queue, Binding const& binding) override
    {
        act();
        std::erase(queues.at(queue).bindings, binding);
    }
    std::string exchange(std::string const& /*name*/) override { return {}; }
    void declare_exchange(std::string const& /*name*/, std::string const& /*definition*/) override {}
    std::vector<Binding> exchange_bindings(std::string const& /*name*/) override { return {}; }
    void bind_exchange(std::string const& /*name*/, Binding const& /*binding*/) override {}
    void move(std::string const& from, std::string const& to) override
    {
        act();
        auto& source = queues.at(from).messages;
        auto& target = queues.at(to).messages;
        target.insert(target.end(), source.begin(), source.end());
        source.clear();
    }

    std::map<std::string, Queue> queues;
    int published = 0;
    int acts = 0;
    int interrupted_at = 0; ///< before this act; 0: never

private:
    void publish()
    {
        ++published;
        for (auto& [name, queue] : queues) {
            if (!queue.bindings.empty()) {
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
    migration::replace_queue(vhost, {"jobs"}, unheard);
    CHECK(vhost.queues.size() == 1);
    auto const& queue = vhost.queues.at("jobs");
    CHECK(queue.found.type == "quorum");
    CHECK(queue.found.arguments ==
          management::PolicyDefinition{{"x-max-length", "9"}, {"x-queue-type", R"("quorum")"}});
    CHECK(queue.bindings == std::vector<Binding>{{"events", "a"}});
    CHECK(has_everything(vhost));
}

TEST_CASE("replacing a queue can be interrupted anywhere, and goes on without losing a message")
{
    BusyVhost whole;
    migration::replace_queue(whole, {"jobs"}, unheard);
    for (int moment = 1; moment <= whole.acts; ++moment) {
        BusyVhost vhost;
        vhost.interrupted_at = moment;
        CHECK_THROWS_AS(migration::replace_queue(vhost, {"jobs"}, unheard), base::Interrupted);
        migration::replace_queue(vhost, {"jobs"}, unheard);
        CAPTURE(moment);
        CHECK(vhost.queues.size() == 1);
        CHECK(vhost.queues.at("jobs").found.type == "quorum");
        CHECK(has_everything(vhost));
    }
}

TEST_CASE("rolling back leaves the classic queue as it was, with every message, wherever either is interrupted")
{
    BusyVhost whole;
    auto const before = whole.queues.at("jobs").found.arguments;
    migration::replace_queue(whole, {"jobs"}, unheard);
    int declared_again = 0;
    for (int moment = 1; moment < whole.acts; ++moment) {
        for (int later = 1;; ++later) { // the rolling back, too, ends at each moment
            BusyVhost vhost;
            vhost.interrupted_at = moment;
            CHECK_THROWS_AS(migration::replace_queue(vhost, {"jobs"}, unheard), base::Interrupted);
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
            CHECK(vhost.queues.at("jobs").bindings == std::vector<Binding>{{"events", "a"}});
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
    CHECK_THROWS_WITH(migration::replace_queue(vhost, {"jobs"}, unheard), Catch::Contains("or has consumers"));
    vhost.queues.at("jobs").consumers = 0;
    migration::replace_queue(vhost, {"jobs"}, unheard);
    CHECK(has_everything(vhost));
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
