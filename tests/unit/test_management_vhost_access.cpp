#include "management/problem.hpp"
#include "management/request.hpp"
#include "management/vhost_access.hpp"
#include "support/catch.hpp"
#include "support/recorded.hpp"

#include <map>

using namespace rmqha;
using Kind = management::Problem::Kind;

namespace {

/// What a user with this tag is told about a queue in `vhost`. It has a permission in "mine", and none in "theirs".
Kind told_about(std::string const& vhost, std::string const& tag, http::Result const& probe = test::answered("[]"))
{
    auto const not_found = test::answered(test::recorded("4.4/not-found.json"), 404);
    std::map<std::string, http::Result> const answers{
        {"/api/policies/mine", probe},
        {management::path::k_vhosts,
         test::answered(tag == "management" ? R"([{"name":"mine"}])" : R"([{"name":"mine"},{"name":"theirs"}])")}};
    auto const result = management::missing_or_forbidden(
        not_found, "/api/queues/" + vhost + "/q", {"user", {tag}},
        [&](std::string const& path) { return answers.contains(path) ? answers.at(path) : not_found; });
    return management::problem_in(result).value().kind;
}

} // namespace

TEST_CASE("an object is missing only where the user would see it", "[management]")
{
    CHECK(told_about("mine", "management") == Kind::not_supported);
    CHECK(told_about("theirs", "management") == Kind::permission);
    CHECK(told_about("gone", "management") == Kind::permission); // the broker does not tell it
    CHECK(told_about("theirs", "monitoring") == Kind::permission);
    CHECK(told_about("gone", "monitoring") == Kind::not_supported);
    CHECK(told_about("theirs", "administrator") == Kind::not_supported);
    CHECK(told_about("mine", "management", test::fault(http::FaultKind::timed_out, "no answer")) == Kind::silent);
}

TEST_CASE("the vhost of a path is found", "[management]")
{
    using management::encoded_vhost_in;
    CHECK(encoded_vhost_in("/api/queues/%2F?columns=a/b") == "%2F");
    CHECK(encoded_vhost_in("/api/parameters/shovel/v/name") == "v");
    CHECK(encoded_vhost_in("/api/queues/quorum/v/q/replicas/add") == "v");
    CHECK(encoded_vhost_in("/api/queues/quorum/q/bindings") == "quorum");
    CHECK_FALSE(encoded_vhost_in("/api/queues?columns=name"));
    CHECK_FALSE(encoded_vhost_in("/api/parameters/shovel"));
    CHECK_FALSE(encoded_vhost_in("/api/connections/name"));
}
