// Each command that deletes, moves or trims starts where going on would lose messages. Then each of its requests fails
// in turn, in each way, and each field of each answer is left out. It may refuse or succeed; it must neither lose a
// message nor claim success falsely.
#include "cmd/cli/program.hpp"

#include "base/file.hpp"
#include "base/stop.hpp"
#include "dumpfile/reader.hpp"
#include "support/catch.hpp"
#include "support/memory_broker.hpp"
#include "support/scripted_server.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <regex>
#include <sstream>
#include <utility>

using namespace rmqha;
using nlohmann::json;
using test::MemoryBroker;
using test::MemoryQueue;
using test::Mishap;

namespace {

using Change = std::function<void(MemoryBroker&)>;
using Claim = std::function<bool(MemoryBroker const&, std::string const& said)>;

struct Scenario {
    std::string command; ///< FILE stands for a new file, SETUP for a set-up without queues
    Change prepare;
    int exits = 0;         ///< when nothing goes wrong
    Claim is_true{};       ///< what must hold after exit code 0; null: it must not succeed
    Change meanwhile{};    ///< while the question is asked
    bool declines = false; ///< else the user agrees to a number, but never to an unknown one
};

/// Two messages that no other call makes.
template <typename Messages>
void fill(Messages& messages, std::int64_t returns = 0)
{
    static int number = 0;
    for (int i = 0; i < 2; ++i) {
        messages.push_back({.body = fmt::format("message {}", ++number), .routing_key = "key", .returns = returns});
    }
}

MemoryQueue& add_queue(MemoryBroker& broker, std::string const& type, std::string const& name = "q")
{
    return broker.queues[name] = {.type = type, .arguments = {{"x-queue-type", type}}};
}

Change empty(std::string const& type)
{
    return [=](MemoryBroker& broker) { add_queue(broker, type); };
}

Change filled(std::string const& type)
{
    return [=](MemoryBroker& broker) {
        fill(add_queue(broker, type).ready);
        add_queue(broker, "classic", "target");
    };
}

/// With messages that rmqha cannot get: held by an application, or withheld.
Change partly_hidden(std::string const& type, std::vector<test::StoredMessage> MemoryQueue::*hidden)
{
    return [=](MemoryBroker& broker) {
        broker.version = type == "quorum" ? "4.3.6" : broker.version;
        filled(type)(broker);
        fill(broker.queues["q"].*hidden);
    };
}

/// With messages that are dropped when they go back once more.
Change at_limit(std::string const& source, std::string const& version = "4.2.5")
{
    return [=](MemoryBroker& broker) {
        constexpr int k_limit = 12;
        broker.version = version;
        filled("quorum")(broker);
        fill(broker.queues["q"].ready, k_limit);
        add_queue(broker, "classic", "full").is_full = true;
        if (source == "argument") {
            broker.queues["q"].arguments["x-delivery-limit"] = k_limit;
        } else {
            broker.policies.push_back({{"vhost", "/"},
                                       {"name", "limit"},
                                       {"pattern", "^q$"},
                                       {"apply-to", "queues"},
                                       {"priority", 0},
                                       {"definition", {{"delivery-limit", k_limit}}}});
        }
    };
}

void messages_arrive(MemoryBroker& broker)
{
    fill(broker.queues["q"].ready);
}

void messages_slow_it_down(MemoryBroker& broker)
{
    messages_arrive(broker);
    broker.queues["q"].is_slow = true;
}

void an_application_takes_new_messages(MemoryBroker& broker)
{
    fill(broker.queues["q"].held);
}

void new_messages_are_delayed(MemoryBroker& broker)
{
    fill(broker.queues["q"].withheld);
    broker.clock.advance(std::chrono::seconds(6));
}

bool is_gone(MemoryBroker const& broker, std::string const& /*said*/)
{
    return !broker.queues.contains("q");
}

bool is_emptied(MemoryBroker const& broker, std::string const& said)
{
    return broker.queues.at("q").ready.empty() || said.contains("messages again");
}

/// One run of the program.
class Trial {
public:
    Trial(Scenario const& scenario, std::optional<Mishap> const& mishap)
    {
        scenario.prepare(broker);
        broker.catch_up();
        broker.mishap = mishap;
        m_precious = broker.bodies();
        base::write_file(m_folder / "setup.toml", "queues = []\n[[vhosts]]\nname = \"/\"\n");
        run(scenario);
        said = base::read_file(m_folder / "said").value();
    }

    /// Those that are neither in a queue, nor in a file that the user knows of.
    std::multiset<std::string> lost() const
    {
        auto lost = m_precious;
        for (auto const& body : broker.bodies()) {
            lost.erase(body);
        }
        for (auto const& entry : std::filesystem::recursive_directory_iterator(m_folder.path())) {
            auto const path = entry.path().string();
            if (path.ends_with(".dump") || path.ends_with(".dump.part")) {
                for (auto const& body : said.contains(path) ? bodies_in(path) : Bodies{}) {
                    lost.erase(body);
                }
            }
        }
        return lost;
    }

    MemoryBroker broker;
    int code = 0;
    std::string said;

private:
    using Bodies = std::vector<std::string>;

    Bodies bodies_in(std::string const& path) const
    {
        Bodies bodies;
        dumpfile::Reader reader(path, m_stop);
        try {
            for (amqp::Delivery message; reader.next(message);) {
                bodies.push_back(message.body);
            }
        } catch (dumpfile::Damage const& damage) {
            CHECK((damage.is_cut() && path.ends_with(".part")));
        }
        return bodies;
    }

    void run(Scenario const& scenario)
    {
        static auto const node = fmt::format("127.0.0.1:{}", test::refusing_port());
        std::vector<std::string> words{"rmqha", "--node", node, "--deadline", "100s"};
        std::istringstream line(scenario.command);
        for (std::string word; line >> word;) {
            words.push_back(word == "FILE"    ? (m_folder / "saved.dump").string()
                            : word == "SETUP" ? (m_folder / "setup.toml").string()
                                              : word);
        }
        std::vector<char*> argv(words.size());
        std::ranges::transform(words, argv.begin(), [](std::string& word) { return word.data(); });
        test::Variable const state("XDG_STATE_HOME", m_folder.path().string());
        test::Variable const configuration("XDG_CONFIG_HOME", m_folder.path().string());
        base::Fd const output(::open((m_folder / "said").c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
        auto const confirm = [&](std::string const& question) {
            if (scenario.meanwhile) {
                broker.catch_up();
                scenario.meanwhile(broker);
                m_precious = broker.bodies();
            }
            static std::regex const k_doubt("unknown|at least|not known");
            return !scenario.declines && !std::regex_search(question, k_doubt);
        };
        code = cmd::run_program(static_cast<int>(argv.size()), argv.data(),
                                {m_stop, broker.clock, broker, {output.get(), output.get()}, confirm})
                   .code;
    }

    test::TemporaryFolder m_folder;
    base::Stop m_stop;
    std::multiset<std::string> m_precious;
};

std::vector<Mishap> mishaps_among(std::vector<MemoryBroker::Request> const& requests)
{
    using Kind = Mishap::Kind;
    constexpr int k_most_repeats = 2; // of a request that is polled
    std::vector<Mishap> mishaps;
    std::map<std::string, int> repeats;
    for (std::size_t i = 0; i < requests.size(); ++i) {
        auto const& label = requests[i].label;
        bool const is_last = std::none_of(requests.begin() + static_cast<std::ptrdiff_t>(i) + 1, requests.end(),
                                          [&](auto const& later) { return later.label == label; });
        if (++repeats[label] > k_most_repeats && !is_last) {
            continue;
        }
        for (auto const kind : {Kind::error, Kind::refusal, Kind::not_found, Kind::silence, Kind::lost_answer}) {
            mishaps.push_back({i, kind, kind != Kind::not_found && kind != Kind::lost_answer});
        }
        mishaps.push_back({i, Kind::error});
        for (auto const& field : requests[i].fields) {
            mishaps.push_back({i, Kind::missing_field, true, field});
        }
    }
    return mishaps;
}

void sweep(Scenario const& scenario)
{
    CAPTURE(scenario.command);
    auto const check = [&](Trial const& trial) {
        CAPTURE(trial.said);
        CHECK(trial.lost().empty());
        CHECK(trial.code != static_cast<int>(base::ExitCode::internal));
        CHECK((trial.code != 0 || (scenario.is_true && scenario.is_true(trial.broker, trial.said))));
    };
    Trial const ordinary(scenario, std::nullopt);
    check(ordinary);
    INFO(ordinary.said);
    REQUIRE(ordinary.code == scenario.exits);
    for (auto const& mishap : mishaps_among(ordinary.broker.requests)) {
        CAPTURE(ordinary.broker.requests[mishap.request].label, mishap.request, mishap.kind, mishap.lasts,
                mishap.field);
        check(Trial(scenario, mishap));
    }
}

} // namespace

TEST_CASE("sweep: no more is deleted or purged than was agreed to", "[sweep]")
{
    sweep({.command = "queue delete q", .prepare = empty("quorum"), .is_true = is_gone});
    for (auto const* const type : {"classic", "quorum", "stream"}) {
        sweep({.command = "queue delete q", .prepare = empty(type), .exits = 1, .meanwhile = messages_arrive});
    }
    sweep({.command = "queue delete q", .prepare = empty("quorum"), .exits = 1, .meanwhile = messages_slow_it_down});
    sweep({.command = "queue delete q",
           .prepare = empty("classic"),
           .exits = 1,
           .meanwhile = an_application_takes_new_messages});
    sweep({.command = "queue purge q", .prepare = empty("quorum"), .exits = 1, .meanwhile = messages_arrive});
    sweep({.command = "queue purge q", .prepare = empty("quorum"), .exits = 1, .meanwhile = new_messages_are_delayed});
}

TEST_CASE("sweep: --if-empty keeps unacknowledged messages that the statistics do not show yet", "[sweep]")
{
    auto const prepare = [](MemoryBroker& broker) {
        add_queue(broker, "classic");
        broker.catch_up();
        an_application_takes_new_messages(broker);
    };
    sweep({.command = "queue delete q --if-empty --yes", .prepare = prepare, .exits = 65});
}

TEST_CASE("sweep: --save removes only what is in the file", "[sweep]")
{
    auto const* const deletion = "queue delete q --save FILE --yes";
    sweep({.command = deletion, .prepare = at_limit("argument"), .is_true = is_gone});
    sweep({.command = deletion, .prepare = filled("stream"), .is_true = is_gone});
    sweep({.command = deletion, .prepare = partly_hidden("classic", &MemoryQueue::held), .exits = 1});
    sweep({.command = deletion, .prepare = partly_hidden("quorum", &MemoryQueue::withheld), .exits = 1});
    sweep({.command = deletion, .prepare = partly_hidden("stream", &MemoryQueue::withheld), .exits = 1});
    sweep({.command = "queue purge q --save FILE --yes", .prepare = at_limit("policy"), .is_true = is_emptied});
}

TEST_CASE("sweep: what a queue drops when it is given back is put back, or in a safety copy", "[sweep]")
{
    auto const has_all = [](MemoryBroker const& broker, std::string const& said) {
        return broker.queues.at("q").ready.size() == 4 || said.contains("rmqha queue load") ||
               (broker.queues.at("q").ready.size() > 4 && said.contains("twice"));
    };
    sweep({.command = "queue inspect q", .prepare = at_limit("argument"), .is_true = has_all});
    sweep({.command = "queue inspect q", .prepare = at_limit("policy", "4.3.6"), .is_true = has_all});
    sweep({.command = "consume q --peek", .prepare = at_limit("policy"), .is_true = has_all});
    sweep({.command = "queue retry q", .prepare = at_limit("argument"), .exits = 3});
    sweep({.command = "queue move q full", .prepare = at_limit("policy"), .exits = 3});
    sweep({.command = "queue move q target", .prepare = at_limit("argument"), .is_true = is_emptied});
}

TEST_CASE("sweep: a dump says that it lacks what cannot be read", "[sweep]")
{
    auto const warns = [](MemoryBroker const& /*broker*/, std::string const& said) {
        return said.contains("delayed retry");
    };
    auto const* const command = "queue dump q -o FILE";
    sweep(
        {.command = command, .prepare = partly_hidden("quorum", &MemoryQueue::withheld), .exits = 3, .is_true = warns});
    sweep({.command = command, .prepare = partly_hidden("stream", &MemoryQueue::withheld), .exits = 3});
}

TEST_CASE("sweep: a policy drops no message without a question", "[sweep]")
{
    for (auto const& [type, limit] : {std::pair("classic", "max-length=1"), std::pair("quorum", "max-length-bytes=1"),
                                      std::pair("classic", "expires=1000"), std::pair("stream", "max-age=1s")}) {
        auto const prepare = [kind = type](MemoryBroker& broker) {
            add_queue(broker, kind);
            broker.catch_up();
            messages_arrive(broker);
        };
        sweep({.command = fmt::format("policy set p ^q$ {}", limit), .prepare = prepare, .exits = 1, .declines = true});
    }
}

TEST_CASE("sweep: a policy drops no more than was agreed to", "[sweep]")
{
    sweep({.command = "policy set p ^q$ max-length=1",
           .prepare = filled("classic"),
           .exits = 1,
           .meanwhile = messages_arrive});
}

TEST_CASE("sweep: pruning deletes no more than was agreed to", "[sweep]")
{
    auto const* const command = "setup apply SETUP --prune";
    sweep({.command = command, .prepare = empty("classic"), .is_true = is_gone});
    sweep({.command = command, .prepare = empty("quorum"), .exits = 3, .meanwhile = messages_slow_it_down});
    sweep({.command = command, .prepare = empty("stream"), .exits = 3, .meanwhile = messages_arrive});
}

TEST_CASE("sweep: a migration in place keeps all messages", "[sweep]")
{
    auto const is_migrated = [](MemoryBroker const& broker, std::string const& /*said*/) {
        return broker.queues.at("q").type == "quorum" && broker.queues.at("q").ready.size() >= 2 &&
               !broker.queues.contains("q.rmqha");
    };
    auto const* const command =
        "queue migrate q --in-place --relaxed --delivery-limit unlimited --accept default-exchange";
    sweep({.command = command, .prepare = filled("classic"), .is_true = is_migrated});
    sweep(
        {.command = command, .prepare = filled("classic"), .exits = 1, .meanwhile = an_application_takes_new_messages});
    auto const taken_during_the_run = [](MemoryBroker& broker) {
        filled("classic")(broker);
        broker.before_request = [&broker](std::string const& label) {
            if (label.starts_with("PUT /api/policies/")) { // its first change
                auto& queue = broker.queues["q"];
                queue.held.append_range(std::exchange(queue.ready, {}));
            }
        };
    };
    sweep({.command = command, .prepare = taken_during_the_run, .exits = 69, .is_true = is_migrated});
    auto const lags = [](MemoryBroker& broker) {
        filled("classic")(broker);
        broker.stale_declares["q"] = 5;
    };
    Trial const late({.command = command, .prepare = lags}, std::nullopt);
    CAPTURE(late.said);
    CHECK(late.code == 0);
    CHECK(is_migrated(late.broker, late.said));
}
