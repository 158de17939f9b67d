#include "membership/comparison.hpp"
#include "support/catch.hpp"
#include "support/recover_samples.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

using namespace rmqha;
using namespace rmqha::test;
using Lines = std::vector<std::string>;

namespace {

membership::Blueprint declared_cluster()
{
    return {.name = "prod",
            .nodes = {k_a, k_b, k_c},
            .plugins = {"rabbitmq_shovel"},
            .settings = {{"heartbeat", "30"}, {"default_pass", "sesame"}}};
}

membership::FormFacts hosts_with(membership::Blueprint const& cluster)
{
    membership::FormFacts facts{.nodes = well_cluster()};
    for (auto const& node : cluster.nodes) {
        facts.versions[node] = "4.2.1";
        facts.settings[node] = membership::settings_text(cluster, "4.2.1");
        facts.plugins[node] = {cluster.plugins.begin(), cluster.plugins.end()};
    }
    return facts;
}

Lines compared(membership::Blueprint const& cluster, membership::FormFacts const& facts)
{
    Lines lines;
    for (auto const& row : membership::compare(cluster, facts)) {
        lines.push_back(fmt::format("{} | {} | {} | {}", row.what, row.declared, row.found ? *row.found : "?",
                                    fmt::join(row.nodes, " ")));
    }
    return lines;
}

} // namespace

TEST_CASE("a cluster that is as its file says has one row for each thing declared", "[members]")
{
    CHECK(compared(declared_cluster(), hosts_with(declared_cluster())) ==
          Lines{"member | yes | yes | rabbit@a rabbit@b rabbit@c", "running | yes | yes | rabbit@a rabbit@b rabbit@c",
                "plugin rabbitmq_shovel | enabled | enabled | rabbit@a rabbit@b rabbit@c",
                "default_pass | (hidden) | (hidden) | rabbit@a rabbit@b rabbit@c",
                "heartbeat | 30 | 30 | rabbit@a rabbit@b rabbit@c"});
}

TEST_CASE("what differs from a cluster's file is shown with its nodes, but no password", "[members]")
{
    auto older = declared_cluster();
    older.settings = {{"channel_max", "9"}, {"default_pass", "other"}};
    auto facts = hosts_with(declared_cluster());
    facts.settings[k_b] = membership::settings_text(older, "4.2.1");
    facts.plugins[k_c].clear();
    facts.nodes.node(k_a).members = {k_a, k_b, "rabbit@d"};
    auto const rows = compared(declared_cluster(), facts);
    for (std::string const row :
         {"member | yes | no | rabbit@c", "member | no | yes | rabbit@d",
          "plugin rabbitmq_shovel | enabled | disabled | rabbit@c", "channel_max | not set | 9 | rabbit@b",
          "default_pass | (hidden) | (another value) | rabbit@b", "heartbeat | 30 | 30 | rabbit@a rabbit@c",
          "heartbeat | 30 | not set | rabbit@b"}) {
        CAPTURE(rows, row);
        CHECK(std::ranges::count(rows, row) == 1);
    }
}

TEST_CASE("a cluster still matches its file after an upgrade to a release without partition handling", "[members]")
{
    auto facts = hosts_with(declared_cluster());
    auto const before = compared(declared_cluster(), facts);
    facts.versions = {{k_a, "4.3.5"}, {k_b, "4.3.5"}, {k_c, "4.3.5"}};
    CHECK(compared(declared_cluster(), facts) == before);
}

TEST_CASE("a password in a URI is compared with a cluster's file, but not shown", "[members]")
{
    auto cluster = declared_cluster();
    cluster.settings = {{"auth_http.user_path", "https://ann:sesame@auth/user"}};
    auto facts = hosts_with(cluster);
    auto other = cluster;
    other.settings = {{"auth_http.user_path", "https://ann:other@auth/user"}};
    facts.settings[k_c] = membership::settings_text(other, "4.2.1");
    auto const rows = compared(cluster, facts);
    CHECK(Lines(rows.end() - 2, rows.end()) ==
          Lines{"auth_http.user_path | https://ann:***@auth/user | https://ann:***@auth/user | rabbit@a rabbit@b",
                "auth_http.user_path | https://ann:***@auth/user | (another value) | rabbit@c"});
}

TEST_CASE("of a host that cannot be reached it is not known whether it is as the file says", "[members]")
{
    auto facts = hosts_with(declared_cluster());
    facts.nodes.node(k_c) = {.name = k_c, .unreached = "no route to host"};
    facts.versions.erase(k_c);
    facts.settings.erase(k_c);
    facts.plugins.erase(k_c);
    auto const rows = compared(declared_cluster(), facts);
    for (std::string const row : {"running | yes | ? | rabbit@c", "plugin rabbitmq_shovel | enabled | ? | rabbit@c",
                                  "heartbeat | 30 | ? | rabbit@c"}) {
        CAPTURE(rows, row);
        CHECK(std::ranges::count(rows, row) == 1);
    }
}

TEST_CASE("of a node whose tools give no answer it is not known whether it runs", "[members]")
{
    auto facts = hosts_with(declared_cluster());
    auto& node = facts.nodes.node(k_c);
    node.serves = false;
    node.no_answer = "timed out";
    CHECK(std::ranges::count(compared(declared_cluster(), facts), "running | yes | ? | rabbit@c") == 1);
}
