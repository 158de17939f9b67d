#include "support/catch.hpp"
#include "topology/account.hpp"

#include <random>

using namespace rmqha;
using topology::account_of;

TEST_CASE("an account tells what remains from what has vanished", "[topology]")
{
    auto const copied = account_of({.before = 10, .after = 9, .handled = 6});
    CHECK((copied.remaining == 3 && copied.unknown == 1 && !copied.is_settled()));
    CHECK(account_of({.before = 10, .handled = 6}).unknown == 4);
    CHECK(account_of({.before = 10, .after = 15, .handled = 10}).is_settled());
}

TEST_CASE("new messages remain only if the job is to empty the queue", "[topology]")
{
    topology::Evidence moved{.before = 10, .after = 2, .removes = true, .handled = 10};
    CHECK((account_of(moved).is_settled() && account_of(moved).left == 2));
    moved.empties = true;
    CHECK(account_of(moved).remaining == 2);
}

TEST_CASE("a count that is reached leaves all others on purpose", "[topology]")
{
    topology::Evidence moved{.before = 10, .after = 7, .count = 3, .removes = true, .handled = 3, .held = 2};
    CHECK((account_of(moved).is_settled() && account_of(moved).left == 9));
    moved.count = 5;
    CHECK((account_of(moved).remaining == 2 && account_of(moved).held == 2U));
}

TEST_CASE("a message that came twice does not stand in for one that was not read", "[topology]")
{
    auto const account = account_of(
        {.before = 10, .after = 6, .selects = true, .removes = true, .handled = 6, .repeated = 5, .skipped = 4});
    CHECK((account.handled == 4 && account.remaining == 2));
}

TEST_CASE("every message is in the account once", "[topology]")
{
    std::mt19937_64 random(1); // NOLINT(cert-msc32-c,cert-msc51-cpp): the same cases in each run
    auto const some = [&] { return random() % 2 == 0 ? 0 : random() % 5; };
    for (int round = 0; round < 2000; ++round) {
        auto const [handled, skipped, unread, vanished] = std::array{some(), some(), some(), some()};
        auto const arrived = vanished > 0 ? 0 : some(); // else one looks like the other
        bool const removes = random() % 2 == 0;
        auto const before = handled + skipped + unread + vanished;
        auto const account = account_of({.before = before,
                                         .after = (removes ? 0 : handled) + skipped + unread + arrived,
                                         .selects = skipped > 0,
                                         .removes = removes,
                                         .handled = handled,
                                         .skipped = skipped});
        CAPTURE(round);
        CHECK(account.handled + account.left + account.remaining + account.unknown == before + arrived);
        CHECK((account.remaining == unread && account.unknown == vanished));
        CHECK(account.is_settled() == (unread + vanished == 0));
    }
}
