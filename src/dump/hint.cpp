#include "dump/hint.hpp"

#include "base/shell.hpp"
#include "config/configuration.hpp"

namespace rmqha::dump {

std::string queue_command(session::Session& session, std::vector<std::string> words, std::string const& vhost)
{
    words.insert(words.begin(), {"rmqha", "queue"});
    words.insert(words.end(), {"--vhost", vhost});
    auto const flags = session.configuration().cluster_flags();
    for (std::size_t i = 0; i < flags.size(); ++i) {
        if (flags[i] == "--vhost") {
            ++i;
        } else {
            words.push_back(flags[i]);
        }
    }
    return base::shell_line(words);
}

} // namespace rmqha::dump
