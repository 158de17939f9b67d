#include "cmd/cli/command.hpp"

#include "output/json.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::cmd {

void answer_json(Context& context, nlohmann::ordered_json const& answer)
{
    context.console.answer(output::to_text(answer, context.format() == output::Format::json));
}

void answer(Context& context, std::string const& page, nlohmann::ordered_json const& json)
{
    if (context.wants_table()) {
        context.console.answer(page);
    } else {
        answer_json(context, json);
    }
}

nlohmann::ordered_json with_changed(Context& context, nlohmann::ordered_json json, bool changed)
{
    json["changed"] = changed && context.confirmation().is_applying();
    return json;
}

void answer_changed(Context& context, bool changed)
{
    answer(context, "", with_changed(context, output::document(), changed));
}

} // namespace rmqha::cmd
