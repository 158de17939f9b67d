#include "cmd/page/setup_answer.hpp"

#include "cmd/cli/command.hpp"
#include "cmd/page/setup.hpp"

#include "output/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

namespace {

void answer_json(Context& context, nlohmann::ordered_json const& more, setup::SetupComparison const& compared,
                 std::vector<topology::Difference> const& objections = {})
{
    auto json = output::document();
    json["dry_run"] = context.dry_run();
    json.update(more);
    json.update(setup_json(compared, objections));
    answer_json(context, json);
}

void answer_notes(output::Console& console, std::vector<std::string> const& notes)
{
    for (auto const& note : notes) {
        console.answer_line("note: " + note);
    }
}

} // namespace

void answer_plan(Context& context, setup::SetupComparison const& compared, std::vector<std::string> const& notes,
                 std::vector<topology::Difference> const& objections)
{
    auto& console = context.console;
    if (!context.wants_table()) {
        answer_json(context, with_changed(context, {{"notes", notes}}, false), compared, objections);
        return;
    }
    answer_notes(console, notes);
    console.answer(setup_page(compared, objections, console.layout()));
}

void answer_done(Context& context, setup::SetupComparison const& compared, std::vector<setup::Refusal> const& refusals,
                 std::vector<std::string> const& notes)
{
    auto& console = context.console;
    if (!context.wants_table()) {
        auto refused = nlohmann::ordered_json::array();
        for (auto const& refusal : refusals) {
            refused.push_back({{"object", refusal.object}, {"reason", refusal.reason}});
        }
        auto const planned =
            compared.plan.changes.size() + compared.plan.lost.size() + compared.policies.changes.size();
        answer_json(context, with_changed(context, {{"refused", refused}, {"notes", notes}}, refusals.size() < planned),
                    compared);
    } else {
        answer_notes(console, notes);
        console.answer(setup_done_page(compared, refusals, console.layout()));
        for (auto const& refusal : refusals) {
            console.warn(fmt::format("{}: {}", refusal.object, refusal.reason));
        }
    }
    if (!refusals.empty()) {
        throw base::Error(base::ExitCode::partial, fmt::format("{} of the changes could not be made", refusals.size()),
                          "Remove the cause, then run the same command again for the rest.");
    }
}

} // namespace rmqha::cmd
