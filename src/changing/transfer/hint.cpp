#include "transfer/hint.hpp"

#include "base/advice.hpp"
#include "base/shell.hpp"
#include "config/configuration.hpp"

#include <fmt/format.h>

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

base::Advice queue_command(session::Session& session, QueueCommand command, std::string const& vhost)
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
    return base::command("rmqha queue {}", command.words());
}

base::Error about_target(base::Error const& error, session::Session& source, session::Session& target)
{
    auto const& there = target.settings();
    bool const is_elsewhere = there.context != source.settings().context;
    if (!is_elsewhere && there.vhost == source.settings().vhost) {
        return error;
    }
    return {error.code(), is_elsewhere ? fmt::format("context \"{}\": {}", there.context, error.what()) : error.what(),
            error.hint().reaching({.context = is_elsewhere ? there.context : "", .vhost = there.vhost})};
}

} // namespace rmqha::transfer
