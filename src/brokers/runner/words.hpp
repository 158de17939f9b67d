#pragma once

#include <string>
#include <vector>

namespace rmqha::runner {

/// The words of a command that a person gave as one text, as a shell would part them; nothing else of a shell is done.
/// Quotes hold blanks together, a backslash takes the next letter as it is. Pure. Throws Error(usage), naming `place`,
/// for a quote without its end, for no word at all, and for what only a shell could do: pipes, variables, patterns.
std::vector<std::string> parse_words(std::string const& text, std::string const& place);

/// The words with {node} ("rabbit@a") and {host} ("a") filled in. Each stays one word. Pure.
std::vector<std::string> words_for(std::vector<std::string> words, std::string const& node);

/// Adds -n NODE to a call of one of RabbitMQ's tools, since a host may run several nodes. The tool
/// gets its arguments unchanged, whatever the host's package and locale: see base::survives_wrapper(). Pure.
std::vector<std::string> asking(std::string const& node, std::vector<std::string> argv);

} // namespace rmqha::runner
