#include "transfer/room.hpp"

namespace rmqha::transfer {

RoomPlan plan_room(RoomQuestion const& question)
{
    constexpr base::milliseconds k_outage_timeout{60'000};
    constexpr base::milliseconds k_election_timeout{3'000};
    auto const& order = question.order;
    if (question.target == nullptr || !question.target->behavior) {
        return {}; // each further attempt might add a dead letter, or a copy in another queue
    }
    auto const& target = *question.target->behavior;
    if (!target.has_length_limit() || question.target->is_stream()) {
        return {.nack_timeout = k_outage_timeout};
    }
    auto const limit = [](std::optional<std::int64_t> value) {
        return value ? std::optional(static_cast<std::uint64_t>(*value)) : std::nullopt;
    };
    if (target.overflow == topology::Overflow::drop_head) {
        bool const drops_by_count = order.same_queue || topology::is_accepted("max-length", order.accepted);
        bool const drops_by_size = (order.same_queue && !target.counts_properties) ||
                                   topology::is_accepted("max-length-bytes", order.accepted);
        return {drops_by_count ? std::nullopt : limit(target.max_length),
                drops_by_size ? std::nullopt : limit(target.max_length_bytes), k_outage_timeout};
    }
    if (target.overflow == topology::Overflow::reject_publish_dlx) {
        return {.max_length = limit(target.max_length), .max_bytes = limit(target.max_length_bytes)};
    }
    if (question.target->consumers > 0 && order.full_timeout.count() > 0 && !question.returns_are_costly) {
        return {.nack_timeout = order.full_timeout};
    }
    return {.max_length = limit(target.max_length),
            .max_bytes = question.returns_are_costly ? limit(target.max_length_bytes) : std::nullopt,
            .nack_timeout = question.target->queue.type == "quorum" ? k_election_timeout : base::milliseconds(0)};
}

} // namespace rmqha::transfer
