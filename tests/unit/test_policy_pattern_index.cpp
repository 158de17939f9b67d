#include "base/error.hpp"
#include "policy/pattern.hpp"
#include "policy/pattern_index.hpp"
#include "support/catch.hpp"

#include <algorithm>
#include <array>
#include <random>

using namespace rmqha;

TEST_CASE("the index of patterns leaves out those with a text that the name lacks", "[policy]")
{
    policy::PatternIndex const index({R"(^shop\.[a-z]+\.t1$)", R"(^shop\.[a-z]+\.t2$)", R"(^(a|b)\.t3)", "t1|x", ".*"});
    CHECK(index.near("shop.mail.t1") == std::vector<std::size_t>{0, 3, 4});
}

TEST_CASE("the index of patterns finds all that match", "[policy]")
{
    std::mt19937 random(1); // NOLINT(cert-msc32-c,cert-msc51-cpp): the same cases in each run
    auto const made_of = [&](auto const& parts) {
        std::string text;
        for (auto count = random() % 7; count > 0; --count) {
            text += parts.at(random() % parts.size());
        }
        return text;
    };
    constexpr std::array k_syntax{"a", "b",     "ab",          "1",    ".",   "\\.", "\\d",   "\\x61", "^",
                                  "$", "|",     "?",           "*",    "+",   "{0}", "{1,2}", "{",     "}",
                                  "(", ")",     "(a|b)",       "(?i)", "A",   "[a]", "[",     "[]a]",  "[^]]",
                                  "]", "(?!a)", "[[:alpha:]]", "\\Q.", "\\E", "(?:"};
    constexpr std::array k_letters{"a", "b", "1", ".", "{", "]"};
    std::vector<std::string> texts;
    std::vector<policy::Pattern> patterns;
    while (texts.size() < 3000) {
        try {
            auto const text = made_of(k_syntax);
            patterns.emplace_back(text);
            texts.push_back(text);
        } catch (base::Error const&) { // NOLINT(bugprone-empty-catch): no broker would take it
        }
    }
    policy::PatternIndex const index({texts.begin(), texts.end()});
    for (int round = 0; round < 200; ++round) {
        auto const name = made_of(k_letters);
        auto const near = index.near(name);
        std::vector<std::string> missed;
        for (std::size_t place = 0; place < texts.size(); ++place) {
            if (patterns[place].matches(name) && !std::ranges::binary_search(near, place)) {
                missed.push_back(texts[place]);
            }
        }
        CAPTURE(name, missed);
        CHECK(missed.empty());
    }
}
