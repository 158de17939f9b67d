#include "site/message_traits.hpp"

#include "amqp/property_list.hpp"
#include "base/units.hpp"
#include "transfer/forwarder.hpp"

namespace rmqha::site {

void MessageTraits::add(amqp::Properties const& properties)
{
    add({.has_user_id = properties.user_id.has_value(),
         .has_amqp10_marks = has_amqp10_marks || transfer::has_amqp10_marks(amqp::encoded(properties)),
         .longest_ttl =
             base::milliseconds(base::parse_integer(properties.expiration.value_or("0"), 0, INT64_MAX).value_or(0))});
}

void MessageTraits::add(MessageTraits const& other)
{
    has_user_id = has_user_id || other.has_user_id;
    has_amqp10_marks = has_amqp10_marks || other.has_amqp10_marks;
    longest_ttl = std::max(longest_ttl, other.longest_ttl);
}

} // namespace rmqha::site
