#pragma once

#include "logs/event.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace rmqha::logs {

/// The refusals of clients for one reason, or the errors of one text.
struct Repeat {
    using Client = std::pair<std::string, std::string>; ///< user and host; either may be empty

    Kind kind = Kind::other_error;
    std::string text; ///< the first of them; of several objects, with "…" for their names
    std::uint64_t times = 0;
    Time first{};
    Time last{};
    std::set<std::size_t> nodes{};
    std::map<Client, std::uint64_t> clients{};   ///< the first twenty
    std::map<Client, std::string> connections{}; ///< of these, the name of the last connection that had one
};

/// What texts have in common that differ only in numbers and quoted names: "no queue '…' in vhost '…'".
std::string without_names(std::string_view text);

/// Counts the events of `more` in `sum` too.
void add_to(Repeat& sum, Repeat const& more);

/// Groups events whose details differ only in numbers outside quotes. However many different ones come, it keeps a few
/// hundred groups: the rarest then lose their quoted names, and in the end their text. Not thread-safe.
class Repeats {
public:
    /// Ignores all kinds but client_refused, login_refused and other_error.
    void add(Event const& event);
    /// The most frequent first.
    std::vector<Repeat> all() const;

private:
    Repeat& group_of(Event const& event);

    std::map<Kind, std::map<std::string, Repeat>> m_groups;
};

} // namespace rmqha::logs
