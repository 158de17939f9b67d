#include "cmd/cli/command.hpp"

#include "output/json.hpp"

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

} // namespace rmqha::cmd
