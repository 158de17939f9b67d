#include "cmd/queue/account_page.hpp"

#include "base/units.hpp"
#include "output/console.hpp"
#include "output/or_null.hpp"
#include "transfer/scan.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

nlohmann::ordered_json account_json(topology::Account const& account)
{
    return {{"handled", account.handled},       {"left", account.left},
            {"remaining", account.remaining},   {"undecided", account.undecided},
            {"unreadable", account.unreadable}, {"held", output::or_null<nlohmann::ordered_json>(account.held)},
            {"unknown", account.unknown},       {"lost", account.lost},
            {"settled", account.is_settled()}};
}

std::string open_items(topology::Account const& account)
{
    std::string text;
    for (auto const& [count, word] :
         {std::pair(account.remaining, "remaining"), std::pair(account.undecided, "undecided"),
          std::pair(account.unreadable, "unreadable"), std::pair(account.held.value_or(0), "held by others"),
          std::pair(account.unknown, "unknown"), std::pair(account.lost, "lost")}) {
        text += count > 0 ? fmt::format(", {} {}", base::format_count(count), word) : "";
    }
    return text;
}

base::ExitCode explain_account(output::Console& console, topology::Account const& account, AccountWords const& words)
{
    auto const messages = [](std::uint64_t count) { return base::counted(count, "message"); };
    auto const report = [&](std::string const& which, base::Advice const& hint) {
        console.error(fmt::format("not {}: {}", words.verb, which), hint);
    };
    if (account.remaining > 0 && !words.remaining_hint.empty()) {
        console.error(fmt::format("{} still has {} that {} not {}", words.source, messages(account.remaining),
                                  account.remaining == 1 ? "was" : "were", words.verb),
                      words.remaining_hint);
    }
    if (account.undecided > 0) {
        console.error(transfer::undecided_text(account.undecided), "");
    }
    if (account.unreadable > 0) {
        report(words.unreadable,
               fmt::format("If they can be left out, add --accept {}.", transfer::Scan::k_unreadable_key));
    }
    if (account.held != 0U) {
        report(account.held ? fmt::format("{} of {} that other clients hold",
                                          base::counted(*account.held, "unacknowledged message"), words.source)
                            : fmt::format("an unknown number of messages that the consumers of {} hold", words.source),
               "They may come back to the queue. To include them, stop its consumers first.");
    }
    if (account.unknown > 0) {
        report(fmt::format("{} that {} had at the start", messages(account.unknown), words.source),
               "They have expired, went to other consumers, or did not come in time.");
    }
    return account.is_settled() ? base::ExitCode::ok : base::ExitCode::partial;
}

base::ExitCode explain_scan(output::Console& console, transfer::Scan const& scan, std::string const& verb)
{
    auto const& report = scan.report();
    if (report.unreadable > report.account.unreadable && !scan.options().count) {
        console.note(fmt::format("not {}: {}", verb, scan.unreadable_text()));
    }
    return explain_account(console, report.account,
                           {.source = topology::title_of(scan.facts().object()),
                            .verb = verb,
                            .unreadable = scan.unreadable_text(),
                            .remaining_hint = base::advice("It stopped delivering. Check it with `{}`.",
                                                           base::command("rmqha queue status"))});
}

} // namespace rmqha::cmd
