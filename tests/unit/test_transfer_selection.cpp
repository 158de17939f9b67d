#include "amqp/property_list.hpp"
#include "base/error.hpp"
#include "support/catch.hpp"
#include "transfer/fingerprints.hpp"
#include "transfer/selection.hpp"

using namespace rmqha;

namespace {

/// Of a message that expired two hours ago.
transfer::Match match_of(std::string const& condition, bool dead = true)
{
    amqp::Table const entry{{"queue", {std::string("work")}},
                            {"reason", {std::string("expired")}},
                            {"exchange", {std::string()}},
                            {"time", {amqp::Timestamp{0}}},
                            {"routing-keys", {amqp::Array{{std::string("k")}}}}};
    amqp::Properties properties{.content_type = "a/b", .headers = {{"Tries", {std::int64_t{10}}}}};
    if (dead) {
        properties.headers.push_back({"x-death", {amqp::Array{{entry}}}});
    }
    amqp::Delivery const delivery{.body = "a timeout", .encoded_properties = amqp::encoded(properties)};
    auto const now = std::chrono::system_clock::time_point(std::chrono::hours(2));
    return transfer::Selection({condition}).match(transfer::MessageView(delivery, now));
}

} // namespace

TEST_CASE("a condition selects by header, property, reason, age or body")
{
    for (auto const* const condition :
         {"origin=work", "Reason=EXPIRED", "age > 1H", "age<=2h", "header.Tries>9", "headers.Tries", "header.Tries",
          "header.other!=x", "content_type=a/b", "body~time", "size<1kb"}) {
        INFO(condition);
        CHECK(match_of(condition) == transfer::Match::yes);
    }
    for (auto const* const condition :
         {"origin!=work", "reason=delivery-limit", "age<2h", "header.tries", "body!~^a"}) {
        INFO(condition);
        CHECK(match_of(condition) == transfer::Match::no);
    }
    CHECK(match_of("age>1h", false) == transfer::Match::unknown_age);
}

TEST_CASE("a condition that cannot be meant is refused")
{
    for (auto const* const condition : {"", "=x", "age", "age=1h", "age>1", "reson=expired", "reason=old", "body~("}) {
        INFO(condition);
        CHECK_THROWS_AS(match_of(condition), base::Error);
    }
}

TEST_CASE("a fingerprint is removed as often as it was there")
{
    transfer::Fingerprints all({7, 3, 7});
    CHECK((all.remove(7) && all.remove(7) && !all.remove(7) && !all.remove(5) && !all.remove(9)));
    CHECK(all.size() == 1);
}
