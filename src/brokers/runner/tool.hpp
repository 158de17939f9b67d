#pragma once

#include "runner/runner.hpp"

#include <string>
#include <vector>

// What both kinds of runner make their commands of, and every user of one needs.
namespace rmqha::runner {

/// Runs it and returns its output. Throws Error(unavailable) with what it said when it did not end with 0.
std::string run_well(Runner& runner, std::string const& node, Job const& job, base::Stop const& stop);

/// Throws Error(unavailable) with what the command said when it did not end with 0; `typed` is how to try it by hand.
void require_success(base::Finished const& finished, std::string const& node, std::vector<std::string> const& argv,
                     std::string const& typed);

/// Runs the command that `job` came to on its way to the node; an error at the deadline names what was asked for.
base::Finished run_as(base::Command const& command, std::string const& node, Job const& job, base::Stop const& stop);

/// The command line without its Erlang expressions, if they are long: for where it is not meant to be typed. Pure.
std::string abridged(std::string const& line);

/// Whether it is one that comes with RabbitMQ and asks a node: rabbitmqctl, rabbitmq-diagnostics. Pure.
bool is_broker_tool(std::string const& program);

/// The command that writes a file's last bytes. Pure.
std::vector<std::string> tail_of(std::string const& path, std::uint64_t most);
/// The same command, with reasons in the words that require_read() knows, whatever the host's language. Pure.
std::vector<std::string> in_english(std::vector<std::string> argv);
/// Throws Error unless a tail_of(), in English, has ended well: data when there is no such file, and only then; denied;
/// unavailable.
void require_read(base::Finished const& finished, std::string const& node, std::string const& path);

/// The text that such a command has printed, or the Error of require_read().
FileText text_read(base::RunResult const& result, std::string const& node, std::string const& path);

/// Why a program failed, by its errors, or by its output if it has none: RabbitMQ's tools begin with "Error: …", and go
/// on with advice or their usage; of others it is the last line. Pure.
std::string complaint_in(base::Finished const& finished);

} // namespace rmqha::runner
