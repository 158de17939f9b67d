#include "transfer/hint.hpp"

#include "base/shell.hpp"
#include "config/configuration.hpp"

#include <algorithm>

namespace rmqha::transfer {

std::vector<std::string> QueueCommand::words() const
{
    std::vector<std::string> words{verb};
    words.insert(words.end(), options.begin(), options.end());
    auto place = words.begin() + 1;
    if (std::ranges::any_of(arguments, [](std::string const& one) { return one.starts_with('-'); })) {
        words.emplace_back("--");
        place = words.end();
    }
    words.insert(place, arguments.begin(), arguments.end());
    return words;
}

std::string queue_command(session::Session& session, QueueCommand command, std::string const& vhost)
{
    command.options.insert(command.options.end(), {"--vhost", vhost});
    auto const flags = session.configuration().cluster_flags();
    for (std::size_t i = 0; i < flags.size(); ++i) {
        if (flags[i] == "--vhost") {
            ++i;
        } else {
            command.options.push_back(flags[i]);
        }
    }
    return "rmqha queue " + base::shell_line(command.words());
}

} // namespace rmqha::transfer
