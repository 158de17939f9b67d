#include "membership/query.hpp"

#include "base/error.hpp"
#include "recover/lookout.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"

namespace rmqha::membership {

std::string query(procedure::World const& world, std::string const& node, std::vector<std::string> const& argv)
{
    auto const run = [&] {
        auto const deadline = recover::look_until(world);
        return runner::run_well(world.runner, node,
                                argv.at(1) == "eval" ? runner::question(argv, deadline)
                                                     : runner::Job{.argv = argv, .input = {}, .deadline = deadline},
                                world.stop);
    };
    try {
        return run();
    } catch (base::Error const& error) {
        if (error.code() != base::ExitCode::timeout || world.clock.now() >= world.deadline) {
            throw;
        }
    }
    return run();
}

} // namespace rmqha::membership
