#include "support/catch.hpp"
#include "topology/topic_index.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <deque>
#include <random>
#include <span>

using namespace rmqha;

namespace {

using TopicWords = std::span<std::string_view const>;

// NOLINTNEXTLINE(misc-no-recursion): the plainest way to say it
bool words_match(TopicWords pattern, TopicWords key)
{
    if (pattern.empty()) {
        return key.empty();
    }
    if (pattern.front() == "#") {
        return words_match(pattern.subspan(1), key) || (!key.empty() && words_match(pattern, key.subspan(1)));
    }
    return !key.empty() && (pattern.front() == "*" || pattern.front() == key.front()) &&
           words_match(pattern.subspan(1), key.subspan(1));
}

} // namespace

TEST_CASE("the index of topics finds each binding that matches, once", "[topology]")
{
    std::mt19937 random(1); // NOLINT(cert-msc32-c,cert-msc51-cpp): the same cases in each run
    auto const some_words = [&] {
        constexpr std::array<std::string_view, 5> k_words{"a", "b", "*", "#", "a*"};
        std::vector<std::string_view> words(random() % 5);
        std::ranges::generate(words, [&] { return k_words.at(random() % k_words.size()); });
        return words;
    };
    std::deque<std::pair<topology::Binding, std::vector<std::string_view>>> bindings;
    topology::TopicIndex index;
    while (bindings.size() < 200) {
        auto const words = some_words();
        index.add(
            bindings.emplace_back(topology::Binding{"x", {}, fmt::format("{}", fmt::join(words, "."))}, words).first);
    }
    for (int round = 0; round < 200; ++round) {
        auto const words = some_words();
        auto const key = fmt::format("{}", fmt::join(words, "."));
        auto const found = index.matching(key);
        CAPTURE(key);
        CHECK(std::ranges::all_of(bindings, [&](auto const& one) {
            return std::ranges::count(found, &one.first) == (words_match(one.second, words) ? 1 : 0);
        }));
    }
}
