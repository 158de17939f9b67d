#include "dump/load.hpp"

#include "base/shell.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"
#include "dump/saver.hpp"
#include "output/console.hpp"
#include "transfer/hint.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace rmqha::dump {

dumpfile::Contents checked_contents(session::Session& session, LoadOptions const& options)
{
    std::error_code unknown;
    if (!std::filesystem::exists(options.file, unknown) && is_unfinished(options.file)) {
        throw base::Error(base::ExitCode::data, fmt::format("{}: the dump is not finished", options.file.string()),
                          fmt::format("Let the command that writes {} finish, or continue it.",
                                      dumpfile::part_of(options.file).string()));
    }
    auto checked = dumpfile::check_file(options.file, session.stop);
    auto const intact = checked.contents.messages();
    if (checked.damage && (intact == 0 || !options.accepted.contains(k_damaged))) {
        throw base::Error(base::ExitCode::data, checked.damage->what(),
                          intact == 0 ? "Nothing was published. Use another copy of the file."
                                      : fmt::format("Nothing was published. Use another copy of the file, or load the "
                                                    "{} before this place with --accept {}.",
                                                    base::counted(intact, "message"), k_damaged));
    }
    if (checked.damage) {
        session.console.warn(checked.damage->what());
    }
    for (auto const& section : checked.contents.sections) {
        if (section.end && (section.end->in_use || !section.end->complete)) {
            session.console.warn(fmt::format("queue \"{}\" was {}, so the file may not have all its messages",
                                             section.header.queue.name,
                                             section.end->in_use ? "in use when it was saved" : "not read to its end"));
        }
    }
    return std::move(checked.contents);
}

base::Advice resuming_command(session::Session& session, LoadOptions const& options)
{
    transfer::QueueCommand command{"load", {options.file.string()}};
    auto& words = command.options;
    if (!options.to.empty()) {
        command.arguments.push_back(options.to);
    }
    if (!options.from.empty()) {
        words.insert(words.end(), {"--from", options.from});
    }
    for (auto const& key : options.accepted) {
        words.insert(words.end(), {"--accept", key});
    }
    if (options.rate > 0) {
        words.insert(words.end(), {"--rate", fmt::format("{}", options.rate)});
    }
    if (options.window != LoadOptions{}.window) {
        words.insert(words.end(), {"--window", std::to_string(options.window)});
    }
    if (options.verify) {
        words.emplace_back("--verify");
    }
    words.emplace_back("--resume");
    return transfer::queue_command(session, std::move(command), session.settings().vhost);
}

Load::Load(session::Session& session, LoadOptions options)
    : m_session(session),
      m_options(std::move(options)),
      m_contents(checked_contents(session, m_options)),
      m_amqp(session, {.command = "queue load"})
{
    check_choice();
    choose_sections();
    if (!m_options.preview) {
        // A new load that waited for another would publish all messages again.
        bool const continues = m_options.restart || std::ranges::any_of(m_sections, &SectionLoad::was_interrupted);
        session::LockOptions locking{.name = lock_name(), .command = "queue load", .subject = m_options.file.string()};
        locking.patience = continues ? locking.patience : base::milliseconds(0);
        m_lock.emplace(session, locking);
        if (continues) { // the other run may have come further
            choose_sections();
        }
    }
    m_amqp.disconnect();
    check_interruption();
}

void Load::choose_sections()
{
    m_sections.clear();
    auto const& sections = m_contents.sections;
    for (std::size_t i = 0; i < sections.size(); ++i) {
        bool const wanted = m_options.from.empty() ? sections.size() == 1 || sections[i].totals.messages > 0
                                                   : sections[i].header.queue.name == m_options.from;
        if (wanted) {
            m_sections.emplace_back(m_session, m_amqp, m_options, SectionLoad::Place{m_contents, i});
        }
    }
}

/// The same whether or not the only queue of the file is named.
std::string Load::lock_name() const
{
    auto const& sections = m_contents.sections;
    bool const is_single = sections.size() == 1;
    auto const& from = is_single ? sections.front().header.queue.name : m_options.from;
    return transfer::lock_name(m_contents.header.id + from, m_options.to.empty() ? from : m_options.to);
}

void Load::check_choice() const
{
    std::vector<std::string> names;
    for (auto const& section : m_contents.sections) {
        if (std::count(names.begin(), names.end(), section.header.queue.name) == 0) {
            names.push_back(section.header.queue.name);
        }
    }
    auto const file = m_options.file.string();
    if (auto const& own = m_contents.header.vhost, &vhost = m_session.settings().vhost;
        !m_options.is_vhost_chosen && own != vhost) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format(R"({} is from vhost "{}", but would be loaded into "{}")", file, own, vhost),
                          fmt::format("Say which you mean: --vhost {} or --vhost {}", base::shell_word(own),
                                      base::shell_word(vhost)));
    }
    if (!m_options.from.empty() && std::count(names.begin(), names.end(), m_options.from) == 0) {
        throw base::Error(base::ExitCode::no, fmt::format("{} has no queue \"{}\"", file, m_options.from),
                          "--check lists its queues." + base::did_you_mean(m_options.from, names));
    }
    if (m_options.from.empty() && !m_options.to.empty() && names.size() > 1) {
        throw base::Error(base::ExitCode::usage, fmt::format("{} has {}", file, base::counted(names.size(), "queue")),
                          "Choose one with --from, or name no queue to load each into the queue of its name.");
    }
}

/// Neither is safe to guess: the target may have been purged since, or not.
void Load::check_interruption() const
{
    auto const interrupted = std::find_if(m_sections.rbegin(), m_sections.rend(),
                                          [](SectionLoad const& section) { return section.was_interrupted(); });
    if (interrupted == m_sections.rend() && m_options.resume) {
        throw base::Error(base::ExitCode::no, "--resume: no interrupted load of this file into this queue found",
                          "To start a new one, leave out --resume.");
    }
    if (interrupted != m_sections.rend() && !m_options.resume) {
        auto const& report = interrupted->report();
        throw base::Error(base::ExitCode::no,
                          fmt::format("an earlier load of {} into queue \"{}\" stopped after {} of {}",
                                      m_options.file.string(), report.transfer.to.value().queue,
                                      base::format_count(report.earlier), base::counted(report.messages, "message")),
                          base::advice("Continue it with `{}`, or load all messages again with --restart.",
                                       resuming_command(m_session, m_options)));
    }
}

std::vector<LoadReport> Load::reports() const
{
    std::vector<LoadReport> reports;
    for (auto const& section : m_sections) {
        reports.push_back(section.report());
    }
    return reports;
}

std::vector<topology::Difference> Load::obstacles() const
{
    std::vector<topology::Difference> all;
    for (auto const& section : m_sections) {
        auto const& differences = section.report().transfer.differences;
        all.insert(all.end(), differences.begin(), differences.end());
    }
    return transfer::obstacles_among(std::move(all), m_options.accepted);
}

void Load::run(std::function<transfer::MoveProgress()> const& progress)
{
    topology::refuse(obstacles());
    auto const forget_all = [this] {
        std::for_each(m_sections.begin(), m_sections.end(), std::mem_fn(&SectionLoad::forget));
    };
    if (m_options.restart) {
        forget_all();
    }
    dumpfile::Reader reader(m_options.file, m_session.stop);
    for (auto& section : m_sections) {
        if (!section.run(reader, progress())) {
            return;
        }
    }
    forget_all();
}

} // namespace rmqha::dump
