#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rmqha::logs {

// What patterns take from messages. All pure.

/// The names of nodes in a text, in order, without quotes: 'rabbit@a', rabbit@b; also of a printed list or tuple. At
/// most `most` of them.
std::vector<std::string> node_names(std::string_view text, std::size_t most = 16);

/// The text between the first `before` and the next `after` (or the end, should that not follow); empty when there is
/// no `before`.
std::string_view between(std::string_view text, std::string_view before, std::string_view after);

/// "queue 'q' in vhost '/'" or "Mirrored queue 'q' in vhost '/'" at the beginning, as `queue "q" in vhost "/"`; empty
/// when there is none.
std::string queue_label(std::string_view text);

/// "10.0.0.5" of "closing AMQP connection <0.1.0> (10.0.0.5:4711 -> 10.0.0.1:5672 - name)": the client's address
/// without its port. Empty when there is none.
std::string client_address(std::string_view head);

/// The text from its first line on that has a letter or digit: lines and blanks squeezed to a blank each, cut after so
/// many bytes. For terms that Erlang prints over many lines.
std::string first_words(std::string_view text, std::size_t longest = 160);

/// The first path in quotes, "/var/lib/rabbitmq/mnesia/rabbit@a/schema.DAT"; empty when there is none.
std::string_view quoted_path(std::string_view text);

/// Joined with ", ".
std::string joined(std::vector<std::string> const& words);

} // namespace rmqha::logs
