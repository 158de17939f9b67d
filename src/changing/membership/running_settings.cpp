#include "membership/running_settings.hpp"

#include "erlang/eval.hpp"
#include "maintenance/node_config.hpp"
#include "runner/question.hpp"

#include <algorithm>
#include <sstream>

namespace rmqha::membership {
RunningSettings ask_for_running_settings(recover::Node const& node, std::string const& text,
                                         procedure::World const& world)
{
    auto const& path = node.places.settings;
    auto const answer = maintenance::read_node_configs(world.runner, {node.name}, world.deadline, world.stop);
    auto const* const configs = management::value_of(answer);
    if (configs == nullptr) {
        return {.problem = std::get<management::Problem>(answer).reason};
    }
    RunningSettings running;
    std::string has_booted;
    std::string handling;
    auto const job = runner::question(erlang::eval_command(erlang::k_booted_with, {path}), world.deadline);
    std::istringstream(world.runner.run(node.name, job, world.stop).output) >> has_booted >> handling;
    if (has_booted == "true" || has_booted == "false") {
        running.restarted = has_booted == "true";
    }
    auto const& read = configs->front().settings;
    bool const is_read = std::ranges::count(read, path, &maintenance::Setting::file) > 0;
    for (auto const& [file, key, value] : maintenance::settings_in(path, text)) {
        auto const last =
            std::find_if(read.rbegin(), read.rend(), [&key = key](auto const& one) { return one.key == key; });
        if (last == read.rend() || last->value != value) {
            running.others[key] = {.value = last == read.rend() ? "" : last->value,
                                   .reason = is_read ? last->file + " overrides it" : "RabbitMQ cannot read " + path};
        } else if (key == "cluster_partition_handling" && running.restarted == true && handling != "none" &&
                   !handling.starts_with('{') && handling != value) {
            running.others[key] = {.value = handling,
                                   .reason = "it runs with " + handling + ", perhaps from advanced.config"};
        }
    }
    return running;
}

} // namespace rmqha::membership
