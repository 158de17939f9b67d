#include "flow/answers.hpp"
#include "flow/balance_text.hpp"
#include "support/catch.hpp"
#include "support/recorded.hpp"

using namespace rmqha;

TEST_CASE("scheduled messages are no failed ones", "[flow]")
{
    auto const queue =
        test::got(flow::read_queue_details(test::answered(test::recorded("4.4/queue-scheduled.json")), {}));
    CHECK(flow::length_text(queue) == "0 ready, 0 unacknowledged, 3 scheduled");
    CHECK(queue.retries() == 0);
    CHECK(queue.next_due == flow::Time(std::chrono::seconds(4'000'000'000)));
}
