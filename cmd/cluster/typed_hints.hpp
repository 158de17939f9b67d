#pragma once

#include "cmd/cli/command.hpp"

#include "base/remedy.hpp"
#include "config/configuration.hpp"

namespace rmqha::cmd {

/// The text with the --context of this command in the commands that it names.
inline std::string with_context_option(Context& context, std::string const& text)
{
    return base::as_typed(text, {.context = context.configuration().given_context()});
}

/// The action, with the same done to the hints of its errors.
template <typename Options>
auto with_typed_hints(base::ExitCode (*action)(Context&, Options const&))
{
    return [action](Context& context, Options const& options) {
        try {
            return action(context, options);
        } catch (base::Error const& error) {
            throw base::Error(error.code(), error.what(), with_context_option(context, error.hint()));
        }
    };
}

} // namespace rmqha::cmd
