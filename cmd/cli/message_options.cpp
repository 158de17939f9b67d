#include "cmd/cli/message_options.hpp"

#include "transfer/misreading.hpp"

namespace rmqha::cmd {

Option add_where(Command command, Where& where)
{
    command.add_check([&where](Context& /*context*/) {
        transfer::Selection const selection(where.conditions);
        if (!where.is_literal) {
            transfer::refuse_misreadings(selection);
        }
    });
    auto const option = command.add_text("--where", where.conditions, "CONDITION",
                                         "only messages that meet this condition, such as reason=expired, 'age>1h', "
                                         "header.tenant=acme or body~timeout; repeat for more");
    command
        .add_flag("--literal", where.is_literal,
                  "take --where as written: its values may be empty, or contain quotes, \"and\" or *, and no message "
                  "needs to have its fields")
        .needs(option);
    return option;
}

} // namespace rmqha::cmd
