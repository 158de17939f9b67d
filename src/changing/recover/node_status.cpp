#include "recover/node_status.hpp"

#include "base/json.hpp"
#include "erlang/eval.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::recover {
namespace {

void add_status(Node& node, nlohmann::json const& status)
{
    if (status.contains("boot_state")) { // its log may be of a time before, or not be had
        node.life.state = status.at("boot_state") == "stopped" ? Life::State::stopped : node.life.state;
        return;
    }
    status.at("members").get_to(node.members);
    status.at("running").get_to(node.running);
    status.at("partitioned").get_to(node.partitioned);
    status.at("partitioned_from").get_to(node.partitioned_from);
    status.at("version").get_to(node.version);
    status.at("erlang").get_to(node.erlang);
    status.at("flags").get_to(node.feature_flags);
    status.at("drained").get_to(node.drained.emplace());
    node.alarms.emplace();
    for (auto const& alarm : status.at("alarms")) {
        node.alarms->push_back({alarm.at(0), alarm.at(1)});
    }
    if (auto const id = status.at("cluster_id").get<std::string>(); id != "unknown") {
        node.reported_id = id;
    }
    node.serves = contains(node.running, node.name);
}

} // namespace

void ask_for_status(runner::Runner& runner, Node& node, base::TimePoint deadline, base::Stop const& stop)
{
    try {
        auto const finished =
            runner.run(node.name, runner::question(erlang::eval_command(erlang::k_print_status), deadline), stop);
        if (finished.status != 0) {
            node.no_answer =
                fmt::format("rabbitmqctl ended with {}: {}", finished.status, runner::complaint_in(finished));
            return;
        }
        add_status(node, base::parsed_json<nlohmann::json>(erlang::marked_answer(finished.output, "status")));
    } catch (nlohmann::json::exception const&) {
        node.no_answer = "cannot read their answer";
    } catch (base::Error const& error) {
        node.no_answer = error.what();
        node.lacks_room = dynamic_cast<runner::NoRoom const*>(&error) != nullptr;
    }
}

} // namespace rmqha::recover
