#pragma once

#include "queues/removal.hpp"
#include "topology/difference.hpp"

#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace rmqha::dump {

// --save of `queue purge`, `delete` and `migrate`. What is saved is told on the console.

/// Why a queue is left alone although its messages are to be saved; empty when it is not. Pure.
std::string saving_obstacle(queues::Doomed const& doomed, queues::Removal const& removal);

struct SavedRemoval {
    queues::Removal removal;
    std::filesystem::path file;
    bool any_number = false; ///< nobody has agreed to the counts of the queues
    std::set<std::string> accepted{};
    std::vector<std::string> where{}; ///< of a purge: only the messages that meet these conditions
};

/// Throws what remove_saving() would about the file before it writes, and returns what the file would lack of the
/// messages. Changes nothing.
std::vector<topology::Difference> check_removal(session::Session& session, std::vector<queues::Doomed> const& chosen,
                                                SavedRemoval const& order);

/// Moves the ready messages of the queues into the file, each removed only when it is on disk. For a deletion it then
/// deletes the queues that are seen to be empty. Appends to `outcomes` as it goes, since it may throw.
void remove_saving(session::Session& session, std::vector<queues::Doomed> const& chosen, SavedRemoval const& order,
                   std::vector<queues::RemovalOutcome>& outcomes);

/// Like remove_saving() for a purge with conditions, but without a file.
void purge_selected(session::Session& session, std::vector<queues::Doomed> const& chosen, SavedRemoval const& order,
                    std::vector<queues::RemovalOutcome>& outcomes);

struct Backup {
    std::filesystem::path file;
    std::vector<std::string> queues;
    std::vector<std::string> begun{}; ///< of them, those whose messages may be in a spare queue already
    std::set<std::string> accepted{};
    bool continues = false; ///< an interrupted migration, whose file may be complete already
};

/// Throws what save_before_migration() would before it writes. Returns whether the file has yet to be written.
bool check_backup(session::Session& session, Backup const& backup);
/// Copies the ready messages of the queues into the file. Throws Error(partial) when some could not be read.
void save_before_migration(session::Session& session, Backup const& backup);

} // namespace rmqha::dump
