#include "cmd/cli/own_text.hpp"

#include "cmd/cli/command.hpp"

#include "config/configuration.hpp"
#include "config/saved_document.hpp"

namespace rmqha::cmd {

OwnText::OwnText(Context& context) : path(context.configuration().own_file())
{
    auto const folder = std::filesystem::absolute(path).parent_path();
    if (!context.dry_run()) {
        // Its folder, as the file itself is replaced.
        base::make_folders(folder);
        lock.emplace(folder, context.clock.now() + std::chrono::seconds(10));
    }
    text = config::plain_document(base::read_file(path).value_or(""));
}

} // namespace rmqha::cmd
