#include "cmd/cluster/losses.hpp"

#include "cmd/cli/command.hpp"

#include "base/units.hpp"
#include "local/manifest.hpp"
#include "local/probe.hpp"

#include <fmt/format.h>

#include <cstdint>

namespace rmqha::cmd {

std::string losses_of(Context& context, std::vector<std::string> const& names)
{
    constexpr auto k_patience = std::chrono::seconds(3);
    std::vector<std::string> losses;
    for (auto const& name : names) {
        try {
            auto const cluster = local::load_manifest(name);
            auto const queues = cluster ? local::queues_of(*cluster, context.transport(),
                                                           context.clock.now() + k_patience, context.stop)
                                        : std::uint64_t{0}; // it never started
            if (queues != std::uint64_t{0}) {
                losses.push_back(
                    fmt::format("cluster \"{}\" with {}", name,
                                queues ? base::counted(*queues, "queue") + " and their messages" : "all its data"));
            }
        } catch (base::Error const&) { // taking it down tells what is the matter
        }
    }
    return fmt::format("{}", fmt::join(losses, ", "));
}

} // namespace rmqha::cmd
