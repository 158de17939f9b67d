#include "workload/mirror_policy.hpp"

#include "base/fd.hpp"
#include "base/file.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/node_samples.hpp"
#include "support/scripted_server.hpp"
#include "support/temporary_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <atomic>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

/// What a node says when a policy is made, and when it is removed.
struct PolicyAnswers {
    std::string made = "201 Created";
    std::string refusal = {}; ///< body beside `made`
    std::string removed = "204 No Content";
};

/// The management API of a node with mirrored queues, and whoever wants a policy there.
class PolicyUser {
public:
    explicit PolicyUser(PolicyAnswers answers = {}) : m_answers(std::move(answers))
    {
        m_settings.nodes.front().management_port = m_server.port();
    }

    workload::Target target() { return {m_settings, m_credentials, m_console, clock, m_stop, deadline, flags}; }
    int removals() const { return m_removals; }
    std::string told() const { return base::read_file(m_folder / "told").value_or(""); }

    base::SystemClock clock;
    base::TimePoint deadline = base::k_never;
    std::vector<std::string> flags;

private:
    void answer(test::Peer& peer)
    {
        auto const request = peer.read_until("\r\n\r\n");
        std::string status = "200 OK";
        std::string body = R"([{"name":"classic_queue_mirroring","deprecation_phase":"permitted_by_default"}])";
        if (request.starts_with("PUT")) {
            peer.read_until(R"("apply-to":"queues"})");
            status = m_answers.made;
            body = m_answers.refusal;
        } else if (request.starts_with("DELETE")) {
            ++m_removals;
            status = m_answers.removed;
            body = "";
        }
        peer.send(
            fmt::format("HTTP/1.1 {}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{}", status, body.size(), body));
    }

    PolicyAnswers const m_answers;
    std::atomic<int> m_removals{0};
    test::TemporaryFolder const m_folder;
    base::Fd const m_talk{::open((m_folder / "told").c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600)};
    output::Console m_console{output::Console::Options{}, output::Console::Streams{.talk = m_talk.get()}};
    base::Credentials const m_credentials{.user = "u", .password = "p"};
    base::Stop m_stop;
    config::Settings m_settings = test::settings_for({1});
    test::ScriptedServer const m_server{[this](test::Peer& peer) { answer(peer); }};
};

} // namespace

TEST_CASE("a policy that mirrors queues goes when it is no longer needed")
{
    PolicyUser user;
    {
        workload::MirrorPolicy const policy(user.target(), "rmqha.bench.x");
        CHECK(user.removals() == 0);
    }
    CHECK(user.removals() == 1);
    CHECK(user.told() == "");
}

TEST_CASE("the command that removes a mirroring policy that stayed names the cluster")
{
    PolicyUser user({.removed = "500 Internal Server Error"});
    user.flags = {"--context", "prod", "--vhost", "tenant a"};
    workload::MirrorPolicy(user.target(), "rmqha.bench.x");
    CHECK_THAT(user.told(),
               Catch::EndsWith(": rmqha policy delete rmqha.bench.x --yes --context prod --vhost 'tenant a'\n"));
}

TEST_CASE("a mirroring policy is not made after the deadline")
{
    PolicyUser user;
    user.deadline = user.clock.now() - 1s;
    auto const error = test::error_of([&] { workload::MirrorPolicy(user.target(), "rmqha.bench.x"); });
    CHECK(error.code() == base::ExitCode::timeout);
}

TEST_CASE("a mirroring policy of which it is unknown whether it was made is removed, one that was refused is not")
{
    SECTION("unknown")
    {
        PolicyUser user({.made = "500 Internal Server Error", .removed = "404 Not Found"});
        auto const error = test::error_of([&] { workload::MirrorPolicy(user.target(), "rmqha.bench.x"); });
        CHECK(error.code() == base::ExitCode::unavailable);
        CHECK(user.removals() == 1);
        CHECK(user.told() == "");
    }
    SECTION("refused")
    {
        PolicyUser user({.made = "401 Unauthorized", .refusal = R"({"error":"not_authorised"})"});
        auto const error = test::error_of([&] { workload::MirrorPolicy(user.target(), "rmqha.bench.x"); });
        CHECK(error.code() == base::ExitCode::denied);
        CHECK(user.removals() == 0);
    }
}
