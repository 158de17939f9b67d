#include "dump/file_scan.hpp"

#include "dumpfile/reader.hpp"
#include "output/console.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace rmqha::dump {

FileScan scan_file(session::Session& session, std::filesystem::path const& file, transfer::ScanOptions const& options,
                   transfer::Visitor const& visitor)
{
    dumpfile::Reader reader(file, session.stop);
    auto const& contents = reader.contents();
    auto const now = session.clock.wall();
    FileScan scan{.facts = {.queue = {.name = options.queue}}, .report = {}};
    auto& tally = scan.report.tally;
    for (amqp::Delivery delivery; tally.selected != options.count && reader.next(delivery);) {
        if (!options.queue.empty() && contents.sections.back().header.queue.name != options.queue) {
            continue;
        }
        ++tally.read;
        transfer::MessageView const message(delivery, now);
        auto const match = options.selection.match(message);
        tally.without_age += match == transfer::Match::unknown_age ? 1U : 0U;
        tally.undecided += match == transfer::Match::undecided ? 1U : 0U;
        if (match == transfer::Match::yes) {
            visitor.take(message);
            ++tally.selected;
        }
    }
    scan.report.account = topology::account_of({.before = tally.read,
                                                .handled = tally.selected,
                                                .skipped = tally.read - tally.selected,
                                                .undecided = tally.undecided});
    std::set<std::string> names;
    for (auto const& section : contents.sections) {
        names.insert(section.header.queue.name);
    }
    if (options.queue.empty()) {
        scan.facts.queue.name = fmt::format("{}", fmt::join(names, ", "));
    } else if (!names.contains(options.queue)) {
        throw base::Error(base::ExitCode::no, fmt::format("{} has no queue \"{}\"", file.string(), options.queue),
                          fmt::format("It has: {}.", fmt::join(names, ", ")));
    }
    scan.facts.vhost = contents.header.vhost;
    return scan;
}

} // namespace rmqha::dump
