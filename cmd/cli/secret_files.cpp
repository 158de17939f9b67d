#include "cmd/cli/secret_files.hpp"

#include "cmd/cli/command.hpp"

#include "base/file.hpp"
#include "config/credentials.hpp"
#include "output/console.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {

void warn_if_readable(output::Console& console, std::string const& option, std::string const& path)
{
    if (base::readable_by_others(path)) {
        console.warn(fmt::format("{}: other users can read {}", option, path));
    }
}

std::string read_password(Context& context, config::SecretPlace const& place, base::TimePoint until)
{
    config::CredentialSources sources;
    sources.warn = [&context](std::string const& text) { context.console.warn(text); };
    return config::read_secret(place, sources, until, context.stop);
}

} // namespace rmqha::cmd
