#include "policy/changing.hpp"

#include "base/digest.hpp"
#include "base/file.hpp"
#include "output/console.hpp"
#include "policy/refusal.hpp"
#include "policy/requests.hpp"
#include "session/lock.hpp"

#include <fmt/format.h>

#include <filesystem>

namespace rmqha::policy {

using base::Error;
using base::ExitCode;

std::unique_ptr<session::Lock> lock_policy(session::Session& session, Policy const& policy)
{
    return std::make_unique<session::Lock>(
        session, session::LockOptions{.name = fmt::format("rmqha.policy.lock.{:016x}", base::digest(title_of(policy))),
                                      .command = "policy set",
                                      .subject = title_of(policy),
                                      .patience = std::chrono::seconds(10),
                                      .needs_amqp = false});
}

void warn_of_lost(session::Session& session, std::vector<Change> const& changes, Rules const& rules)
{
    for (auto const& change : changes) {
        if (change.kind == ChangeKind::make) {
            continue;
        }
        if (auto const reasons = refusals_of(change.before, rules); !reasons.empty()) {
            session.console.warn(fmt::format("{}: this broker would not accept it if restored: {}",
                                             title_of(change.before), fmt::join(reasons, ", ")));
        }
    }
}

void write_rollback(std::string const& path, Exported const& kept)
{
    auto const text = to_file(path, kept);
    std::error_code unknown; // then writing tells why
    if (std::filesystem::is_regular_file(path, unknown)) {
        auto const there = base::read_file(path, ExitCode::unavailable).value_or("");
        if (!there.empty() && there != text) {
            throw Error(ExitCode::usage, fmt::format("--rollback \"{}\": the file already has other content", path),
                        "Nothing was changed. Choose another file: this one may hold the rollback of an earlier run.");
        }
    }
    base::write_file(path, text);
}

void carry_out_all(session::Session& session, session::Management& api, std::vector<Change> const& changes,
                   WaysOut const& out)
{
    std::size_t done = 0;
    for (auto const& change : changes) {
        try {
            api.allow(session, k_policy_time);
            carry_out(api, change);
        } catch (Error const& error) {
            if (done == 0) {
                throw;
            }
            bool const may_pass = error.code() == ExitCode::timeout || error.code() == ExitCode::unavailable;
            throw Error(ExitCode::partial,
                        fmt::format("{}; {} of {} changes were made", error.what(), done, changes.size()),
                        may_pass ? out.go_on + " " + out.undo : out.undo);
        } catch (base::Interrupted const&) {
            session.console.note(fmt::format("{} of {} changes were made, and possibly the one to {}", done,
                                             changes.size(), title_of(subject(change))));
            session.console.note(out.undo);
            throw;
        }
        ++done;
    }
}

} // namespace rmqha::policy
