#include "topology/account.hpp"

#include <algorithm>

namespace rmqha::topology {

Account account_of(Evidence const& evidence)
{
    auto const kept = evidence.skipped + (evidence.removes ? 0 : evidence.handled);
    auto const dropped_unread = rest_of(evidence.dropped, kept);
    auto const others = rest_of(evidence.after.value_or(0), rest_of(kept, evidence.dropped)); // there, and not read
    auto const seen = evidence.handled + evidence.skipped + dropped_unread;
    // A message that came twice and a new one look the same. In doubt it is the first, which leaves more to do.
    auto const twice =
        evidence.removes ? std::min({evidence.repeated, evidence.handled, rest_of(seen + others, evidence.before)}) : 0;
    auto const unread = rest_of(evidence.before, seen - twice);
    auto const undecided = std::min(evidence.undecided, evidence.skipped);
    Account account{.handled = evidence.handled - twice,
                    .left = evidence.skipped - undecided,
                    .undecided = undecided,
                    .lost = evidence.dropped};
    auto const to_go = evidence.count ? rest_of(*evidence.count, account.handled) : UINT64_MAX;
    auto const wanted = to_go == 0 || !evidence.selects ? std::min(unread, to_go) : unread;
    account.remaining = evidence.empties && !evidence.count ? others : std::min(wanted, others);
    account.unknown = rest_of(wanted, others);
    account.left += std::max(unread, others) - account.remaining - account.unknown;
    bool const has_enough = to_go == 0;
    (has_enough || evidence.leaves_unreadable ? account.left : account.unreadable) += evidence.unreadable;
    if (has_enough) {
        account.left += evidence.held.value_or(0);
    } else {
        account.held = evidence.held;
    }
    return account;
}

} // namespace rmqha::topology
