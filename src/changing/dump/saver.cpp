#include "dump/saver.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/random.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "release/features.hpp"
#include "transfer/fingerprints.hpp"
#include "transfer/forwarder.hpp"
#include "transfer/hint.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

namespace rmqha::dump {

namespace {

bool is_there(std::filesystem::path const& path)
{
    std::error_code unknown; // then writing tells why
    return std::filesystem::exists(std::filesystem::symlink_status(path, unknown));
}

dumpfile::FileHeader header_for(session::Session& session, SaveOptions const& options)
{
    check_destination(options.file);
    std::set<std::string> const queues(options.queues.begin(), options.queues.end());
    std::vector<std::string> addresses(session.settings().nodes.size());
    std::ranges::transform(session.settings().nodes, addresses.begin(), config::full_address);
    return {.id = base::random_name(),
            .created = base::format_time(session.clock.wall()),
            .command = options.command,
            .cluster = config::cluster_label(session.settings()),
            .vhost = session.settings().vhost,
            .where = options.where,
            .queues = {queues.begin(), queues.end()},
            .nodes = addresses};
}

/// Whether the command takes out of the queues what it saves.
bool is_removal(dumpfile::FileHeader const& header)
{
    return header.command == "purge" || header.command == "delete";
}

/// Of a file whose header does not list them, those that it has begun.
std::vector<std::string> queues_of(dumpfile::Contents const& contents)
{
    std::set<std::string> names(contents.header.queues.begin(), contents.header.queues.end());
    for (auto const& section : contents.sections) {
        names.insert(section.header.queue.name);
    }
    return {names.begin(), names.end()};
}

/// --node can lead to another cluster while the context keeps its name.
bool is_same_cluster(dumpfile::FileHeader const& found, dumpfile::FileHeader const& wanted)
{
    return found.cluster == wanted.cluster &&
           (found.nodes.empty() || std::find_first_of(found.nodes.begin(), found.nodes.end(), wanted.nodes.begin(),
                                                      wanted.nodes.end()) != found.nodes.end());
}

bool is_same_work(dumpfile::Contents const& contents, dumpfile::FileHeader const& wanted)
{
    auto const& found = contents.header;
    auto const queues = queues_of(contents);
    return is_same_cluster(found, wanted) &&
           std::tie(found.command, found.vhost, found.where) == std::tie(wanted.command, wanted.vhost, wanted.where) &&
           (found.queues.empty()
                ? std::includes(wanted.queues.begin(), wanted.queues.end(), queues.begin(), queues.end())
                : queues == wanted.queues);
}

std::string holdings_text(dumpfile::Contents const& contents)
{
    constexpr std::size_t k_most_named = 5;
    std::vector<std::string> parts;
    for (auto const& section : contents.sections) {
        if (section.totals.messages > 0) {
            parts.push_back(fmt::format("{} of queue \"{}\"", base::counted(section.totals.messages, "message"),
                                        section.header.queue.name));
        }
    }
    if (parts.size() > k_most_named) {
        return fmt::format("{} of {}", base::counted(contents.messages(), "message"),
                           base::counted(parts.size(), "queue"));
    }
    return parts.empty() ? "no messages" : fmt::format("{}", fmt::join(parts, ", "));
}

/// The command that continues a part, without the options for its cluster and vhost.
transfer::QueueCommand continuing_command(dumpfile::Contents const& contents, std::filesystem::path const& file)
{
    auto const& header = contents.header;
    transfer::QueueCommand command{header.command, queues_of(contents)};
    auto& options = command.options;
    for (auto const& condition : header.where) {
        options.insert(options.end(), {"--where", condition});
    }
    if (header.command == "dump") {
        options.insert(options.end(), {"-o", file.string(), "--resume"});
    } else {
        options.insert(options.end(), {"--save", file.string()});
    }
    return command;
}

void require_same_work(session::Session& session, std::filesystem::path const& file, dumpfile::Contents const& contents,
                       dumpfile::FileHeader const& wanted)
{
    if (is_same_work(contents, wanted)) {
        return;
    }
    auto const& found = contents.header;
    auto const continuing = continuing_command(contents, file);
    // For another cluster it lacks the word "rmqha", since pasted, it would reach the cluster of this run.
    auto const command = is_same_cluster(found, wanted)
                             ? base::advice("`{}`", transfer::queue_command(session, continuing, found.vhost))
                             : fmt::format("`queue {} --vhost {}` on {}{}{}", base::shell_line(continuing.words()),
                                           base::shell_word(found.vhost), found.cluster,
                                           found.nodes.empty() ? "" : " at ", fmt::join(found.nodes, ", "));
    bool const only_copy = is_removal(found) && contents.messages() > 0;
    throw base::Error(base::ExitCode::data,
                      fmt::format(R"({} is left from an interrupted queue {} in vhost "{}" of {}, and holds {})",
                                  dumpfile::part_of(file).string(), found.command, found.vhost, found.cluster,
                                  holdings_text(contents)),
                      base::advice("{}Name another file for this run. To finish that one, run {}{}.",
                                   only_copy ? "Keep it: it may be the only copy of these messages. " : "", command,
                                   found.command == "migrate" ? " with its other options" : ""));
}

std::uint64_t fingerprint_in(amqp::Delivery const& message)
{
    return transfer::fingerprint(message.routing_key, message.encoded_properties, message.body);
}

} // namespace

bool is_unfinished(std::filesystem::path const& file)
{
    return is_there(dumpfile::part_of(file));
}

void check_destination(std::filesystem::path const& file)
{
    if (file.empty() || file == "-") {
        throw base::Error(base::ExitCode::usage, "a dump needs the name of a file",
                          base::advice("It cannot go to standard output. Use `{}` for a pipe.",
                                       base::command("rmqha consume --peek")));
    }
    if (is_there(file)) {
        throw base::Error(base::ExitCode::usage, fmt::format("{} already exists", file.string()),
                          "A dump never replaces a file, which may hold the only copy of messages. Name another one.");
    }
    base::require_writable(file);
}

void check_saving(session::Session& session, SaveOptions const& options)
{
    auto const wanted = header_for(session, options);
    if (!is_unfinished(options.file)) {
        return;
    }
    if (auto const contents = dumpfile::check_file(dumpfile::part_of(options.file), session.stop).contents;
        contents.size > 0) {
        require_same_work(session, options.file, contents, wanted);
    }
}

Saver::Saver(session::Session& session, SaveOptions options)
    : m_session(session),
      m_options(std::move(options)),
      m_writer(m_options.file, header_for(session, m_options), session.stop)
{
    require_same_work(session, m_options.file, contents(), header_for(session, m_options));
}

Saver::~Saver()
{
    if (m_finished) {
        return;
    }
    if (contents().messages() == 0) {
        m_writer.discard();
        return;
    }
    try {
        m_writer.sync();
    } catch (std::exception const&) { // what ends the run is reported; no message that is missing was acknowledged
    }
    try {
        m_session.console.note(fmt::format("{} has {}; {} continues it", dumpfile::part_of(m_options.file).string(),
                                           is_removal(contents().header)
                                               ? "the only copy of the messages that were removed so far"
                                               : "the messages that were saved so far",
                                           m_options.command == "dump" ? "--resume" : "the same command"));
    } catch (...) {
    }
}

void Saver::open_section(transfer::QueueFacts const& facts)
{
    auto const& sections = contents().sections;
    bool const is_other = !sections.empty() && sections.back().header.queue.name != facts.queue.name;
    if (contents().ended) {
        throw base::Error(
            base::ExitCode::data,
            fmt::format("{} is complete, but did not get its name", dumpfile::part_of(m_options.file).string()),
            "Rename it, then run the command again with another file.");
    }
    if (contents().has_open_section() && is_other) {
        m_writer.end_queue({.complete = false});
    }
    if (!contents().has_open_section()) {
        m_writer.begin_queue({.queue = facts.queue, .version = facts.version});
    }
}

Saved Saver::save(transfer::Scan& scan)
{
    auto const& facts = scan.facts();
    bool const removes = scan.options().removes && !facts.is_stream();
    for (auto const& section : contents().sections) {
        if (!removes && section.end && section.end->complete && section.header.queue.name == facts.queue.name) {
            return {section.totals, section.totals.messages};
        }
    }
    if (removes && transfer::Browsing(facts, {}).at_risk_from()) { // each attempt in vain counts as a delivery
        m_writer.reserve(transfer::room_for(m_session, facts, transfer::ScanHandler::k_prefetch));
    }
    open_section(facts);
    auto const earlier = contents().sections.back().totals.messages;
    if (facts.is_stream()) {
        copy_stream(scan);
    } else if (removes) { // what comes again may look like a message that is saved, and be another one
        scan.run({.take = [&](transfer::MessageView const& message) { add(scan, message.delivery()); },
                  .secure = [this] { m_writer.sync(); }});
    } else {
        copy_queue(scan);
    }
    m_writer.end_queue(
        {.in_use = scan.report().in_use, .complete = scan.report().has_read_all() && scan.report().unreadable == 0});
    return {contents().sections.back().totals, earlier};
}

void Saver::add(transfer::Scan const& scan, amqp::Delivery const& message)
{
    auto const& options = scan.options();
    if (options.removes && !options.accepted.contains(transfer::k_amqp10_key) &&
        release::has(scan.facts().version, release::Feature::native_amqp10) &&
        transfer::has_amqp10_marks(message.encoded_properties)) {
        throw IncompleteMessage(base::ExitCode::no,
                                fmt::format("it has messages from AMQP 1.0, whose subject and other fields the file "
                                            "would lack; to remove them anyway, add --accept {}",
                                            transfer::k_amqp10_key));
    }
    m_writer.add(message);
}

void Saver::reread(std::function<void(amqp::Delivery const&)> const& visit)
{
    auto left = contents().sections.back().totals.messages;
    if (left == 0) {
        return;
    }
    m_writer.sync();
    dumpfile::Reader reader(dumpfile::part_of(m_options.file), m_session.stop);
    for (amqp::Delivery message; left > 0 && reader.next(message);) {
        if (reader.contents().sections.size() == contents().sections.size()) {
            visit(message);
            --left;
        }
    }
}

/// After an interruption the queue delivers everything again.
void Saver::copy_queue(transfer::Scan& scan)
{
    transfer::Fingerprints saved;
    auto const recall = [&] {
        std::vector<std::uint64_t> all;
        all.reserve(contents().sections.back().totals.messages);
        reread([&](amqp::Delivery const& message) { all.push_back(fingerprint_in(message)); });
        saved = transfer::Fingerprints(std::move(all));
    };
    auto const take = [&](transfer::MessageView const& message) {
        auto const& delivery = message.delivery();
        if (saved.size() == 0 || !saved.remove(fingerprint_in(delivery))) {
            m_writer.add(delivery);
        }
    };
    recall();
    scan.run({.take = take, .restart = recall});
}

void Saver::copy_stream(transfer::Scan& scan)
{
    amqp::Delivery last;
    reread([&](amqp::Delivery const& message) { last.encoded_properties = message.encoded_properties; });
    std::optional<transfer::StreamProgress> earlier;
    if (auto const messages = contents().sections.back().totals.messages; messages > 0) {
        auto const offset = transfer::offset_of(transfer::MessageView(last, {}).properties().headers);
        if (!offset) {
            throw base::Error(base::ExitCode::data,
                              fmt::format("{} was begun when \"{}\" was not a stream",
                                          dumpfile::part_of(m_options.file).string(), scan.facts().queue.name),
                              "Name another file.");
        }
        earlier = {.next_offset = *offset + 1, .selected = messages};
    }
    scan.run({.take = [&](transfer::MessageView const& message) { add(scan, message.delivery()); }}, earlier);
}

void Saver::finish()
{
    if (contents().has_open_section()) {
        m_writer.end_queue({.complete = false});
    }
    m_writer.end_file();
    if (m_options.verify) {
        auto const checked = dumpfile::check_file(dumpfile::part_of(m_options.file), m_session.stop);
        if (checked.damage) {
            throw base::Error(base::ExitCode::data, checked.damage->what(),
                              "The file does not read back as it was written. Check its disk.");
        }
    }
    m_writer.publish();
    m_finished = true;
}

} // namespace rmqha::dump
