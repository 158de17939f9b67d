#include "cmd/cli/message_options.hpp"

#include "transfer/misreading.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {

std::vector<transfer::Misreading> Where::misreadings() const
{
    return is_literal ? std::vector<transfer::Misreading>{} : misreadings_of(transfer::Selection(conditions));
}

Option add_where(Command command, Where& where)
{
    command.add_check([&where](Context& context) {
        for (auto const& one : where.misreadings()) {
            context.console.warn(fmt::format("--where {}: {}. Did you mean {}? If the value is right, add --literal",
                                             one.condition, one.problem, one.meant_text()));
        }
    });
    auto const option = command.add_text("--where", where.conditions, "CONDITION",
                                         "only messages that meet this condition, such as reason=expired, 'age>1h', "
                                         "header.tenant=acme or body~timeout; repeat for more");
    command.add_flag("--literal", where.is_literal, "the values of --where really contain their quotes, \"and\" or *")
        .needs(option);
    return option;
}

} // namespace rmqha::cmd
