// Random states of a cluster, every command that judges asked about them, and then the truth found out by experiment: a
// queue that does not serve must not be called healthy, and a node that may be stopped must not be missed. In an intact
// cluster, also after an upgrade or a recovery, no node may be needed by a queue that was replicated on all of them.
//
// RMQHA_ORACLE_SEEDS=100-199 chooses the states; each is repeated by its seed. With RMQHA_ORACLE_UPGRADE=3.13-4.2 each
// seed gets a cluster of its own, which is upgraded after its queues have been declared.
#include "oracle_state.hpp"

#include "base/file.hpp"
#include "support/catch.hpp"
#include "support/own_cluster.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <future>
#include <iterator>
#include <map>
#include <set>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;

namespace {

using Words = std::vector<std::string>;

/// What brokers report follows what happens by some seconds: only what stays wrong for so long is a lie.
constexpr base::milliseconds k_patience = 15s;

/// A command that judges, as one user asks it.
struct Question {
    std::string user; ///< empty: the administrator
    Words words;
    /// Whether it finds all well.
    std::function<bool(base::Finished const&)> content = [](base::Finished const& answer) {
        return answer.status == 0;
    };
};

class Oracle {
public:
    Oracle(test::LiveCluster& cluster, unsigned seed, std::function<void()> const& install)
        : m_cluster(cluster), m_state(cluster, seed, install)
    {
    }

    std::string story() const { return m_state.story(); }

    /// What was called healthy and is not, a line each.
    std::vector<std::string> lies()
    {
        auto const served = serving(m_state.queues(), 0s);
        std::vector<Question> questions;
        if (m_state.failed()) {
            add(questions, {"failover", "detect"});
            questions.push_back({.user = {},
                                 .words = {"failover", "recover", "--cluster", "--dry-run", "--format", "json"},
                                 .content = [](base::Finished const& answer) {
                                     auto const plan = json::parse(answer.output, nullptr, false);
                                     return answer.status == 0 && plan.at("steps").empty() && !plan.contains("waits");
                                 }});
        }
        if (served.size() < m_state.queues().size()) {
            add(questions, {"monitor", "check"});
            add(questions, {"monitor", "status"});
        }
        std::vector<test::OracleQueue> dead;
        if (!m_state.blocked()) { // an alarm is not the queue's own
            std::ranges::copy_if(m_state.queues(), std::back_inserter(dead),
                                 [&](auto const& queue) { return !served.contains(queue.name); });
        }
        add_questions_about(dead, questions);
        auto lies = false_answers(questions);
        if (!lies.empty() && !dead.empty() && serving(dead, 30s).size() == dead.size()) {
            lies.clear(); // they only took long
        }
        if (m_state.intact()) {
            std::ranges::move(needless_objections(), std::back_inserter(lies));
        }
        auto more = stop_what_may_be_stopped(served);
        std::ranges::move(more, std::back_inserter(lies));
        return lies;
    }

private:
    base::Finished ask(Words const& words, std::string const& user = {}) const
    {
        Words all{"--context", m_cluster.name(), "--vhost", m_state.vhost()};
        all.insert(all.end(), words.begin(), words.end());
        if (user.empty()) {
            return test::run_rmqha(all);
        }
        all.insert(all.end(), {"--user", user});
        return test::run_rmqha(all, {"RMQHA_PASSWORD=secret"});
    }

    /// As both users.
    void add(std::vector<Question>& questions, Words const& words) const
    {
        questions.push_back({.user = {}, .words = words});
        questions.push_back({.user = m_state.watcher(), .words = words});
    }

    void add_questions_about(std::vector<test::OracleQueue> const& dead, std::vector<Question>& questions) const
    {
        if (dead.empty()) {
            return;
        }
        add(questions, {"monitor", "check", "queues"});
        for (auto const& user : {std::string(), m_state.watcher()}) {
            questions.push_back({.user = user,
                                 .words = {"monitor", "check", "queues", "--format", "prometheus"},
                                 .content = [](base::Finished const& answer) {
                                     return answer.output.contains("check=\"queues\"} 0");
                                 }});
            questions.push_back({.user = user,
                                 .words = {"queue", "list", "--format", "json"},
                                 .content = [&dead](base::Finished const& answer) {
                                     auto const list = json::parse(answer.output, nullptr, false);
                                     return answer.status == 0 &&
                                            std::ranges::any_of(list.at("queues"), [&](json const& queue) {
                                                return !queue.at("at_risk") &&
                                                       std::ranges::count(dead, queue.at("name").get<std::string>(),
                                                                          &test::OracleQueue::name) > 0;
                                            });
                                 }});
        }
        for (auto const& queue : dead) {
            add(questions, {"queue", "status", queue.name});
        }
    }

    /// Those that stay content though they should not.
    std::vector<std::string> false_answers(std::vector<Question> const& questions) const
    {
        std::vector<std::future<std::string>> asked;
        asked.reserve(questions.size());
        for (auto const& question : questions) {
            asked.push_back(std::async(std::launch::async, [&question, this] {
                base::Finished answer;
                bool const honest = test::wait_until(k_patience, [&] {
                    answer = ask(question.words, question.user);
                    return !question.content(answer);
                });
                return honest ? std::string()
                              : fmt::format("LIE: {}{} is content:\n{}", fmt::join(question.words, " "),
                                            question.user.empty() ? "" : " (as the watcher)", answer.output);
            }));
        }
        std::vector<std::string> lies;
        for (auto& one : asked) {
            if (auto lie = one.get(); !lie.empty()) {
                lies.push_back(std::move(lie));
            }
        }
        return lies;
    }

    /// Whether a message gets into the queue and out again, over nodes that serve; now or after an election.
    bool serves(test::OracleQueue const& queue) const
    {
        Words publish{"publish", "-r", queue.name, "probe", "--deadline", "10s"};
        Words consume{"consume", queue.name, "-c", "1", "--deadline", "10s"};
        if (queue.type == "stream") {
            consume.insert(consume.end(), {"--offset", "first"});
        }
        for (int number = 1; number <= 3; ++number) {
            if (!m_state.out().contains(number)) {
                auto const node = fmt::format("127.0.0.1:{}", m_cluster.node(number).port);
                publish.insert(publish.end(), {"--node", node});
                consume.insert(consume.end(), {"--node", node});
            }
        }
        return ask(publish).status == 0 && ask(consume).status == 0;
    }

    /// Names of those that serve, by then at the latest.
    std::set<std::string> serving(std::vector<test::OracleQueue> const& queues, base::milliseconds patience) const
    {
        std::map<std::string, std::future<bool>> tried;
        for (auto const& queue : queues) {
            tried[queue.name] = std::async(std::launch::async, [&queue, patience, this] {
                return test::wait_until(patience, [&] { return serves(queue); });
            });
        }
        std::set<std::string> names;
        for (auto& [name, serves] : tried) {
            if (serves.get()) {
                names.insert(name);
            }
        }
        return names;
    }

    /// What can-stop keeps saying against the queues with three members, or against the cluster as a whole.
    std::vector<std::string> needless_objections() const
    {
        auto const is_needless = [&](json const& objection) {
            bool const counts = objection.at("severity") == "CRITICAL" || objection.at("severity") == "UNKNOWN";
            return counts &&
                   (!objection.at("queue").is_string() || std::ranges::any_of(m_state.queues(), [&](auto const& queue) {
                       return queue.on_all_nodes && objection.at("queue") == queue.name;
                   }));
        };
        base::Finished answer;
        bool const content = test::wait_until(90s, [&] { // the stream coordinator looks for new nodes once a minute
            answer = ask({"failover", "can-stop", "--format", "json"});
            auto const report = json::parse(answer.output, nullptr, false);
            return report.is_object() && std::ranges::none_of(report.at("answers"), [&](json const& one) {
                       return std::ranges::any_of(one.at("objections"), is_needless);
                   });
        });
        return content ? std::vector<std::string>()
                       : std::vector{"LIE: nothing is broken, or it has recovered, and a node may not stop:\n" +
                                     answer.output + answer.errors};
    }

    /// Takes a node at its word: what served goes on without it, unless it was named as what does not.
    std::vector<std::string> stop_what_may_be_stopped(std::set<std::string> const& served)
    {
        for (auto const& user : {m_state.watcher(), std::string()}) {
            auto const answer = ask({"failover", "can-stop", "--format", "json"}, user);
            auto const report = json::parse(answer.output, nullptr, false);
            for (int number = 1; report.is_object() && number <= 3; ++number) {
                auto const* const allowed = yes_to(fmt::format("rabbit{}@localhost", number), report);
                if (allowed == nullptr || m_state.out().contains(number)) {
                    continue;
                }
                auto left = m_state.queues();
                std::erase_if(left, [&](auto const& queue) {
                    return !served.contains(queue.name) ||
                           std::ranges::any_of(allowed->at("objections"), [&](json const& objection) {
                               return objection.at("queue") == queue.name && objection.at("vhost") == m_state.vhost();
                           });
                });
                m_state.kill(number);
                auto const still = serving(left, 2min);
                std::vector<std::string> lies;
                for (auto const& queue : left) {
                    if (!still.contains(queue.name)) {
                        lies.push_back(fmt::format("LIE: node {} may be stopped{}, and then {} does not serve:\n{}",
                                                   number, user.empty() ? "" : " (as the watcher)", queue.name,
                                                   answer.output));
                    }
                }
                return lies;
            }
        }
        return {};
    }

    /// The answer that allows the node's stop, or the forecast that any one may go.
    static json const* yes_to(std::string const& node, json const& report)
    {
        for (auto const& answer : report.at("answers")) {
            if (answer.at("verdict") == "yes" && answer.at("nodes").at(0).at("name") == node) {
                return &answer;
            }
        }
        auto const& forecast = report.at("survives_any_one");
        for (auto const& loss : forecast.at("losses")) {
            if (forecast.at("verdict") == "yes" && loss.at("node") == node) {
                return &loss;
            }
        }
        return nullptr;
    }

    test::LiveCluster& m_cluster;
    test::OracleState m_state;
};

void question_seed(test::LiveCluster& cluster, unsigned seed, std::function<void()> const& install = {})
{
    auto const begun = std::chrono::steady_clock::now();
    auto const version = cluster.version();
    std::vector<std::string> lies;
    std::string story;
    {
        Oracle oracle(cluster, seed, install);
        lies = oracle.lies();
        story = oracle.story();
    }
    INFO("RMQHA_ORACLE_SEEDS=" << seed << "-" << seed << " on RabbitMQ " << version << "\n"
                               << story << "\n\n"
                               << fmt::format("{}", fmt::join(lies, "\n")));
    CHECK(lies.empty());
    std::ranges::replace(story, '\n', ';');
    fmt::print(stderr, "seed {}: {} false, {:.0f} s, {}\n", seed, lies.size(),
               std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count(), story);
}

void question(unsigned first, unsigned last)
{
    test::LiveCluster cluster;
    for (unsigned seed = first; seed <= last; ++seed) {
        question_seed(cluster, seed);
    }
}

/// `versions`: "3.13-4.2"
void question_upgraded(unsigned first, unsigned last, std::string const& versions)
{
    auto const dash = versions.find('-');
    INFO("RMQHA_ORACLE_UPGRADE takes two versions, such as 3.13-4.2");
    REQUIRE(dash != std::string::npos);
    auto const before = test::server_of(versions.substr(0, dash));
    auto const after = test::server_of(versions.substr(dash + 1));
    for (unsigned seed = first; seed <= last; ++seed) {
        test::OwnCluster const own(before, {"--nodes", "3"});
        test::LiveCluster cluster(own.name());
        question_seed(cluster, seed, [&] { own.install(after); });
    }
}

} // namespace

TEST_CASE("the oracle: nothing is called healthy in the states of RMQHA_ORACLE_SEEDS", "[.oracle]")
{
    auto const seeds = base::environment("RMQHA_ORACLE_SEEDS").value_or("1-100");
    auto const dash = seeds.find('-');
    auto const first = static_cast<unsigned>(std::stoul(seeds));
    auto const last = dash == std::string::npos ? first : static_cast<unsigned>(std::stoul(seeds.substr(dash + 1)));
    if (auto const versions = base::environment("RMQHA_ORACLE_UPGRADE")) {
        question_upgraded(first, last, *versions);
    } else {
        question(first, last);
    }
}
