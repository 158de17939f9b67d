#include "support/node_status.hpp"

#include "base/encoding.hpp"
#include "erlang/eval.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::test {

std::string status_line()
{
    return "rabbitmqctl eval " + std::string(erlang::k_print_status.text);
}

base::Finished status_answer(std::vector<std::string> const& members, std::vector<std::string> const& running,
                             std::string const& changes)
{
    auto status = nlohmann::json::parse(R"({"partitioned": false, "partitioned_from": [], "alarms": [], "drained": [],
                                            "version": "", "erlang": "", "flags": {}, "cluster_id": "unknown"})");
    status["members"] = members;
    status["running"] = running;
    status.update(nlohmann::json::parse(changes));
    return {.status = 0, .output = "\nstatus:" + base::to_base64(status.dump()) + "\nok\n", .errors = {}};
}

} // namespace rmqha::test
