#include "cmd/cli/flow_options.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/recent_logs.hpp"
#include "cmd/queue/commands.hpp"
#include "cmd/queue/why_page.hpp"

#include "base/advice.hpp"
#include "health/snapshots.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::cmd {

namespace {

struct WhyOptions {
    std::string name;
    FlowThresholdOptions thresholds;
    base::milliseconds observe{};
    bool no_logs = false;
};

base::ExitCode explain_queue(Context& context, WhyOptions const& options)
{
    using enum queues::Explanation::Verdict;
    auto const path =
        queues::get_queue_path(context, options.name, with_options(context.settings().thresholds, options.thresholds),
                               options.observe, options.no_logs ? health::LogSource{} : available_logs(context));
    auto explanation = queues::explanation_of(path);
    explanation.next = explanation.next.reaching(health::reach_of(context));
    answer(context, why_page(path, explanation, context.console.layout()), why_json(path, explanation));
    return explanation.verdict == flowing || explanation.verdict == idle ? base::ExitCode::ok
           : explanation.verdict == stopped                              ? base::ExitCode::no
                                                                         : base::ExitCode::partial;
}

} // namespace

void add_queue_why(Command queue)
{
    auto const options = std::make_shared<WhyOptions>();
    auto const sub = queue.add_command("why", "Show why a queue is not draining, or not filling");
    sub.add_text("queue", options->name, "QUEUE", "name of the queue").required();
    add_no_logs(sub, options->no_logs);
    add_observe(sub, options->observe);
    add_flow_thresholds(sub, options->thresholds);
    sub.set_examples(
        {{"rmqha queue why orders", "exits 0 if messages flow or none come, 1 if they stop, 3 if that is not known"},
         {"rmqha queue why orders --observe 30s --stuck-after 30s",
          "for jobs of a few seconds: is a consumer stuck?"}});
    sub.option("--stuck-after")
        .unused_if(without({sub.option("--observe")}),
                   "a single look cannot measure a time; add --observe with at least that duration");
    sub.set_action({needs::k_api_and_amqp | Need::hosts, Effect::reads, Scope::vhost}, explain_queue, options);
}

} // namespace rmqha::cmd
