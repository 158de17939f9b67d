#include "incident/recent_causes.hpp"

#include "incident/log_source.hpp"
#include "logs/diagnosis.hpp"

#include <fmt/format.h>

#include <ranges>

namespace rmqha::incident {

base::Advice recent_causes(runner::Runner& runner, std::string const& node, logs::LogReader::Patience patience)
{
    logs::DiagnoseOptions options{.since = {}, .until = {}, .current = true};
    options.since = options.now - std::chrono::minutes(15);
    std::shared_ptr<runner::Runner> const borrowed(std::shared_ptr<void>(), &runner);
    base::Advice text;
    try {
        auto const causes =
            logs::diagnose(logs_of(borrowed, {node}, {.since = options.since}, patience), options, patience).causes;
        for (auto const& cause : causes | std::views::take(2)) {
            text += base::advice("Its log shows {}: {}. Remedy: {}\n", cause.code, cause.summary, cause.remedy);
        }
    } catch (base::Error const&) { // it was too slow
    }
    return text;
}

} // namespace rmqha::incident
