#include "client/selection.hpp"
#include "support/catch.hpp"

#include <algorithm>
#include <numeric>

using namespace rmqha;
using client::Candidate;
using client::Rotation;
using client::selection_order;
using config::Strategy;

namespace {

using Order = std::vector<std::size_t>;

std::vector<Candidate> nodes(std::vector<int> const& weights)
{
    std::vector<Candidate> result;
    for (std::size_t i = 0; i < weights.size(); ++i) {
        result.push_back({.node = {.host = "n" + std::to_string(i), .port = 5672, .weight = weights[i]}});
    }
    return result;
}

std::vector<Candidate> nodes(std::size_t count)
{
    return nodes(std::vector<int>(count, 1));
}

/// How often each node came first in `times` selections.
std::vector<int> firsts(std::vector<Candidate> const& candidates, Strategy strategy, Rotation& rotation, int times)
{
    std::mt19937_64 random(1);
    std::vector<int> count(candidates.size());
    for (int i = 0; i < times; ++i) {
        ++count[selection_order(candidates, strategy, rotation, random).front()];
    }
    return count;
}

/// The longest run of one node within the sequence.
int longest_run(Order const& sequence)
{
    int longest = 0;
    int run = 0;
    for (std::size_t i = 0; i < sequence.size(); ++i) {
        run = i > 0 && sequence[i] == sequence[i - 1] ? run + 1 : 1;
        longest = std::max(longest, run);
    }
    return longest;
}

constexpr Strategy k_all[] = {Strategy::round_robin, Strategy::weighted_round_robin, Strategy::random,
                              Strategy::health_based, Strategy::in_order};

} // namespace

TEST_CASE("every order names every node once, those in quarantine last")
{
    std::mt19937_64 random(7);
    Rotation rotation;
    for (int round = 0; round < 2000; ++round) {
        auto candidates = nodes(1 + random() % 7);
        for (auto& one : candidates) {
            one.available = random() % 3 != 0;
            one.health = static_cast<int>(random() % 101);
            one.node.weight = 1 + static_cast<int>(random() % 20);
        }
        auto const strategy = k_all[random() % std::size(k_all)];
        auto const order = selection_order(candidates, strategy, rotation, random);
        auto sorted = order;
        std::sort(sorted.begin(), sorted.end());
        Order expected(candidates.size());
        std::iota(expected.begin(), expected.end(), 0);
        REQUIRE(sorted == expected);
        REQUIRE(std::is_partitioned(order.begin(), order.end(),
                                    [&](std::size_t index) { return candidates[index].available; }));
    }
}

TEST_CASE("of no nodes there is no order")
{
    std::mt19937_64 random(1);
    Rotation rotation;
    for (auto const strategy : k_all) {
        CHECK(selection_order({}, strategy, rotation, random).empty());
    }
}

TEST_CASE("in order is as listed")
{
    std::mt19937_64 random(1);
    Rotation rotation;
    auto candidates = nodes(4);
    CHECK(selection_order(candidates, Strategy::in_order, rotation, random) == Order{0, 1, 2, 3});
    candidates[0].available = false;
    CHECK(selection_order(candidates, Strategy::in_order, rotation, random) == Order{1, 2, 3, 0});
}

TEST_CASE("round robin starts one node further each time and goes round")
{
    std::mt19937_64 random(1);
    Rotation rotation;
    auto const candidates = nodes(3);
    for (int round = 0; round < 3; ++round) {
        CHECK(selection_order(candidates, Strategy::round_robin, rotation, random) == Order{0, 1, 2});
        CHECK(selection_order(candidates, Strategy::round_robin, rotation, random) == Order{1, 2, 0});
        CHECK(selection_order(candidates, Strategy::round_robin, rotation, random) == Order{2, 0, 1});
    }
}

TEST_CASE("round robin is even among the available, whichever are not")
{
    for (unsigned mask = 1; mask < 32; ++mask) {
        auto candidates = nodes(5);
        int available = 0;
        for (std::size_t i = 0; i < 5; ++i) {
            candidates[i].available = (mask >> i & 1U) != 0;
            available += candidates[i].available ? 1 : 0;
        }
        Rotation rotation;
        auto const count = firsts(candidates, Strategy::round_robin, rotation, 12 * available);
        for (std::size_t i = 0; i < 5; ++i) {
            CHECK(count[i] == (candidates[i].available ? 12 : 0));
        }
    }
}

TEST_CASE("round robin goes on, evenly, when nodes are added or removed")
{
    Rotation rotation;
    firsts(nodes(5), Strategy::round_robin, rotation, 4);
    CHECK(firsts(nodes(3), Strategy::round_robin, rotation, 30) == std::vector<int>{10, 10, 10});
    CHECK(firsts(nodes(7), Strategy::round_robin, rotation, 70) == std::vector<int>(7, 10));
}

TEST_CASE("weights of 10, 5 and 1 are kept exactly over any 16 selections in a row")
{
    std::mt19937_64 random(1);
    Rotation rotation;
    auto const candidates = nodes({10, 5, 1});
    Order sequence;
    for (int i = 0; i < 16 * 6; ++i) {
        sequence.push_back(selection_order(candidates, Strategy::weighted_round_robin, rotation, random).front());
    }
    for (auto start = sequence.begin(); sequence.end() - start >= 16; ++start) {
        CHECK(std::count(start, start + 16, 0) == 10);
        CHECK(std::count(start, start + 16, 1) == 5);
        CHECK(std::count(start, start + 16, 2) == 1);
    }
    CHECK(longest_run(sequence) == 2); // 10 among 6 others cannot do with less
}

TEST_CASE("whatever the weights, each node comes first exactly as often, and the heaviest is never clumped")
{
    std::mt19937_64 random(3);
    for (int round = 0; round < 200; ++round) {
        std::vector<int> weights(2 + random() % 5);
        for (auto& weight : weights) {
            weight = 1 + static_cast<int>(random() % 12);
        }
        auto const candidates = nodes(weights);
        int const sum = std::accumulate(weights.begin(), weights.end(), 0);
        Rotation rotation;
        Order sequence;
        std::vector<int> count(weights.size());
        for (int i = 0; i < sum; ++i) {
            sequence.push_back(selection_order(candidates, Strategy::weighted_round_robin, rotation, random).front());
            ++count[sequence.back()];
        }
        REQUIRE(count == weights);
        int const most = *std::max_element(weights.begin(), weights.end());
        int const others = sum - most;
        REQUIRE(longest_run(sequence) <= (most + others - 1) / others + 1);
    }
}

TEST_CASE("weights hold among the available nodes, and again for all when the others are back")
{
    auto candidates = nodes({10, 5, 1});
    Rotation rotation;
    firsts(candidates, Strategy::weighted_round_robin, rotation, 16);
    candidates[0].available = false;
    CHECK(firsts(candidates, Strategy::weighted_round_robin, rotation, 60) == std::vector<int>{0, 50, 10});
    candidates[0].available = true;
    CHECK(firsts(candidates, Strategy::weighted_round_robin, rotation, 160) == std::vector<int>{100, 50, 10});
}

TEST_CASE("weights remembered from who knows when are soon made up for")
{
    auto const candidates = nodes({10, 5, 1});
    Rotation rotation{.weights = {{"n0:5672", -1'000'000}, {"n1:5672", 1'000'000}}};
    firsts(candidates, Strategy::weighted_round_robin, rotation, 16);
    CHECK(firsts(candidates, Strategy::weighted_round_robin, rotation, 160) == std::vector<int>{100, 50, 10});
}

TEST_CASE("random gives every node and every order its share")
{
    std::mt19937_64 random(12345);
    Rotation rotation;
    auto const candidates = nodes(3);
    std::map<Order, int> count;
    constexpr int k_times = 6000;
    for (int i = 0; i < k_times; ++i) {
        ++count[selection_order(candidates, Strategy::random, rotation, random)];
    }
    REQUIRE(count.size() == 6);
    double chi_square = 0;
    for (auto const& [order, times] : count) {
        double const off = times - k_times / 6.0;
        chi_square += off * off / (k_times / 6.0);
    }
    CHECK(chi_square < 20.5); // 5 degrees of freedom: exceeded once in a thousand by chance; the seed is fixed
}

TEST_CASE("the healthiest comes first, equals in random order")
{
    std::mt19937_64 random(5);
    Rotation rotation;
    auto candidates = nodes(4);
    candidates[0].health = 40;
    candidates[1].health = 90;
    candidates[2].health = 90;
    candidates[3].health = 100;
    int second_is_1 = 0;
    for (int i = 0; i < 200; ++i) {
        auto const order = selection_order(candidates, Strategy::health_based, rotation, random);
        REQUIRE(order.front() == 3);
        REQUIRE(order.back() == 0);
        second_is_1 += order[1] == 1 ? 1 : 0;
    }
    CHECK(second_is_1 > 50);
    CHECK(second_is_1 < 150);
}
