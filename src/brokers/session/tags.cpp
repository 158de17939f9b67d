#include "session/tags.hpp"

#include "session/management.hpp"

#include <fmt/format.h>

namespace rmqha::session {

base::Error missing_tag(std::string const& job, std::string const& tag)
{
    return {base::ExitCode::denied, fmt::format("{} requires the tag {}", job, tag), "Log in as a user who has it."};
}

void require_tag(Session& session, std::string const& job, std::string const& tag)
{
    constexpr auto k_timeout = std::chrono::seconds(5);
    Management api(session, session.clock.now() + k_timeout);
    auto const answer = management::read_whoami(api.get(management::path::k_whoami, k_timeout));
    if (auto const* const user = management::value_of(answer);
        user != nullptr && !user->has_tag(tag) && !user->is_administrator()) {
        throw missing_tag(job, tag);
    }
}

} // namespace rmqha::session
