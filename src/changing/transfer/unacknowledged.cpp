#include "transfer/unacknowledged.hpp"

#include "session/management.hpp"
#include "topology/collect.hpp"

namespace rmqha::transfer {

void watch_acknowledgements(session::Session& session, messaging::ConsumeOptions& options)
{
    options.count_unacknowledged = [&session, queue = options.queue]() -> std::optional<std::uint64_t> {
        try {
            auto api = session::Management::unstoppable(session, std::chrono::seconds(2));
            auto const depth = topology::get_depth(api, session.settings().vhost, queue, topology::Zero::not_known);
            if (depth && depth->type == "classic" && depth->unacknowledged) {
                return *depth->unacknowledged;
            }
        } catch (base::Error const&) { // reading a queue needs no management API
        }
        return std::nullopt;
    };
}

} // namespace rmqha::transfer
