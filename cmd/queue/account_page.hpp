#pragma once

#include "base/error.hpp"
#include "topology/account.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace rmqha::output {
class Console;
}

namespace rmqha::transfer {
class Scan;
}

namespace rmqha::cmd {

nlohmann::ordered_json account_json(topology::Account const& account);

/// For the end of a summary: ", 4 held by others". Empty if the account is settled.
std::string open_items(topology::Account const& account);

struct AccountWords {
    std::string source;       ///< `queue "a"`
    std::string verb;         ///< "moved"
    std::string unreadable{}; ///< the messages of Account::unreadable, with their number
    /// What to do about Account::remaining; empty: the caller has explained those.
    base::Advice remaining_hint = "Run the same command again.";
};

/// Explains each open item, but for the lost messages: whoever has saved or missed those reports them. Returns the
/// exit code.
base::ExitCode explain_account(output::Console& console, topology::Account const& account, AccountWords const& words);

/// The same for a scan that leaves the messages where they are.
base::ExitCode explain_scan(output::Console& console, transfer::Scan const& scan, std::string const& verb);

} // namespace rmqha::cmd
