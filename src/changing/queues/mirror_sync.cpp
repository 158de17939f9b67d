#include "queues/mirror_sync.hpp"

#include "health/findings.hpp"
#include "session/management.hpp"

#include <fmt/format.h>

namespace rmqha::queues {
namespace {

void post_action(session::Management& api, management::Queue const& queue, char const* action)
{
    auto const written = api.write(
        {.method = "POST", .path = path_of(queue) + "/actions", .body = fmt::format(R"({{"action":"{}"}})", action)});
    api.value(management::read_written(written), health::queue_label(queue));
}

} // namespace

void start_sync(session::Management& api, management::Queue const& queue)
{
    post_action(api, queue, "sync");
}

void cancel_sync(session::Management& api, management::Queue const& queue)
{
    post_action(api, queue, "cancel_sync");
}

} // namespace rmqha::queues
