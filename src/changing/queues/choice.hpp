#pragma once

#include "management/queue_checks.hpp"
#include "queues/view.hpp"

namespace rmqha::queues {

/// Which queues a command is about: by name, or by --pattern.
struct Choice {
    std::vector<std::string> names;
    std::string pattern;
    bool all = false;       ///< all that the command can do something about
    bool if_exists = false; ///< a name that no queue has is no error
};
/// Throws Error(usage) when none is named, and Error(data) for a pattern that cannot be: before anybody is asked.
void check_queue_choice(Choice const& choice);
/// For a pattern that selects queues for removal. Throws Error(usage) unless each of its alternatives has ^ or $:
/// "test*" also matches "exchange-rates". Pure.
void require_anchored(std::string const& pattern);
/// Whether a queue is of the vhost in force and meant.
Test meant_by(session::Session& session, Choice const& choice);
/// The queue, if exactly one is named.
std::optional<management::QueueKey> only_queue(session::Session& session, Choice const& choice);

/// Those of the vhost in force that are meant, by name. Throws Error(no) naming one that does not exist, and as
/// check_visible does.
std::vector<Listed> chosen_queues(session::Session& session, View const& view, Choice const& choice);

/// For a vhost in which no queue was listed. Throws base::NotFound if the broker says that it does not exist.
void require_vhost(session::Session& session, std::string const& vhost);
/// The same, and Error(denied) if the user has no permission in it.
void require_permission(session::Session& session, std::string const& vhost);

/// Removes the buffers and copies of a standby, unless they were chosen by name. Returns how many.
std::size_t skip_site_queues(std::vector<Listed>& chosen, Choice const& choice);

} // namespace rmqha::queues
