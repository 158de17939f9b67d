#include "base/error.hpp"
#include "queues/choice.hpp"
#include "support/catch.hpp"

using namespace rmqha;

TEST_CASE("each alternative of a pattern that removes queues has an anchor", "[queues]")
{
    for (auto const* const pattern : {"", "^.*", "^test", "[.]tmp$", "^(a|b)", "^a|b$", "(^a|^b)", "^[|]"}) {
        CAPTURE(pattern);
        CHECK_NOTHROW(queues::require_anchored(pattern));
    }
    for (auto const* const pattern : {"test*", ".*", "^", "$", "^a|b", "a|^b", "^a|", "[^a]", R"(a\$)", "[]^]"}) {
        CAPTURE(pattern);
        CHECK_THROWS_AS(queues::require_anchored(pattern), base::Error);
    }
}
