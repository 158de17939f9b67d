#include "release/features.hpp"
#include "release/releases.hpp"
#include "support/catch.hpp"

#include <algorithm>

using namespace rmqha;
using release::Feature;

TEST_CASE("a feature lasts from the release that adds it to the one that removes it")
{
    CHECK_FALSE(release::has("3.10.8", Feature::stream_coordinator_memory));
    CHECK(release::has("3.12.13", Feature::stream_coordinator_memory));
}

TEST_CASE("a feature can begin with a patch")
{
    CHECK_FALSE(release::has("3.11.15", Feature::relaxed_redeclaration));
    CHECK_FALSE(release::has("3.11", Feature::relaxed_redeclaration));
    CHECK(release::has("3.11.16", Feature::relaxed_redeclaration));
    CHECK(release::has("3.12.0", Feature::relaxed_redeclaration));
}

TEST_CASE("versions beyond the table count as its ends, and unreadable ones as the newest")
{
    CHECK(release::has("3.7.28", Feature::mirroring));
    CHECK_FALSE(release::has("3.7.28", Feature::streams));
    CHECK(release::has("7.0.0", Feature::streams));
    CHECK_FALSE(release::has("7.0.0", Feature::mnesia));
    CHECK(release::has("", Feature::streams));
    CHECK_FALSE(release::has("odd", Feature::mirroring));
    CHECK_FALSE(release::is_known_to_have("", Feature::streams));
    CHECK(release::is_known_to_have("3.9.0", Feature::streams));
}

TEST_CASE("the releases are in order, and each can be reached from the oldest")
{
    auto const all = release::releases();
    CHECK(std::ranges::is_sorted(all, {}, &release::Release::series));
    for (auto const& one : all.subspan(1)) {
        CAPTURE(to_string(one.series));
        CHECK_FALSE(release::path_of_upgrade(all.front().series, one.series).empty());
    }
}
