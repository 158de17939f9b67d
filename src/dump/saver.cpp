#include "dump/saver.hpp"

#include "base/file.hpp"
#include "base/random.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "transfer/fingerprints.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace rmqha::dump {

namespace {

bool is_there(std::filesystem::path const& path)
{
    std::error_code unknown; // then writing tells why
    return std::filesystem::exists(std::filesystem::symlink_status(path, unknown));
}

FileHeader header_for(session::Session& session, SaveOptions const& options)
{
    check_destination(options.file);
    return {.id = base::random_name(),
            .created = base::format_time(session.clock.wall()),
            .command = options.command,
            .cluster = config::cluster_label(session.settings()),
            .vhost = session.settings().vhost,
            .where = options.where};
}

std::uint64_t fingerprint_in(amqp::Delivery const& message)
{
    return transfer::fingerprint(message.routing_key, message.encoded_properties, message.body);
}

} // namespace

bool is_unfinished(std::filesystem::path const& file)
{
    return is_there(part_of(file));
}

void check_destination(std::filesystem::path const& file)
{
    if (file.empty() || file == "-") {
        throw base::Error(base::ExitCode::usage, "a dump needs the name of a file",
                          "It cannot go to standard output. Use `rmqha consume --peek` for a pipe.");
    }
    if (is_there(file)) {
        throw base::Error(base::ExitCode::usage, fmt::format("{} already exists", file.string()),
                          "A dump never replaces a file. Name another one, or remove it first.");
    }
    base::require_writable(file);
}

Saver::Saver(session::Session& session, SaveOptions options)
    : m_session(session),
      m_options(std::move(options)),
      m_writer(m_options.file, header_for(session, m_options), session.stop)
{
    check_same_work(header_for(session, m_options));
}

void Saver::check_same_work(FileHeader const& wanted) const
{
    auto const& found = contents().header;
    if (std::tie(found.command, found.cluster, found.vhost, found.where) !=
        std::tie(wanted.command, wanted.cluster, wanted.vhost, wanted.where)) {
        throw base::Error(base::ExitCode::data,
                          fmt::format(R"({} was begun by another command: queue {} in vhost "{}" of {}{}{})",
                                      part_of(m_options.file).string(), found.command, found.vhost, found.cluster,
                                      found.where.empty() ? "" : ", where ", fmt::join(found.where, " and ")),
                          "Run that command again to finish it, or name another file.");
    }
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
        m_session.console.note(fmt::format("{} has the messages that were saved so far; {} continues it",
                                           part_of(m_options.file).string(),
                                           m_options.command == "dump" ? "--resume" : "the same command"));
    } catch (...) {
    }
}

void Saver::open_section(transfer::QueueFacts const& facts)
{
    auto const& sections = contents().sections;
    bool const is_other = !sections.empty() && sections.back().header.queue.name != facts.queue.name;
    if (contents().ended || (is_other && m_options.command == "dump")) {
        throw base::Error(
            base::ExitCode::data,
            fmt::format("{} {}", part_of(m_options.file).string(),
                        contents().ended ? "is complete, but did not get its name"
                                         : fmt::format("is a dump of queue \"{}\"", sections.back().header.queue.name)),
            contents().ended ? "Rename it, then run the command again with another file."
                             : "Finish that dump, or name another file.");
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
    open_section(facts);
    auto const earlier = contents().sections.back().totals.messages;
    if (facts.is_stream()) {
        copy_stream(scan);
    } else if (removes) { // what comes again may look like a message that is saved, and be another one
        scan.run({.take = [this](transfer::MessageView const& message) { m_writer.add(message.delivery()); },
                  .secure = [this] { m_writer.sync(); }});
    } else {
        copy_queue(scan);
    }
    m_writer.end_queue({.in_use = scan.report().in_use, .complete = scan.report().missed == 0});
    return {contents().sections.back().totals, earlier};
}

void Saver::reread(std::function<void(amqp::Delivery const&)> const& visit)
{
    auto left = contents().sections.back().totals.messages;
    if (left == 0) {
        return;
    }
    m_writer.sync();
    Reader reader(part_of(m_options.file), m_session.stop);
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
                              fmt::format("{} was begun when \"{}\" was not a stream", part_of(m_options.file).string(),
                                          scan.facts().queue.name),
                              "Name another file.");
        }
        earlier = {.next_offset = *offset + 1, .selected = messages};
    }
    scan.run({.take = [this](transfer::MessageView const& message) { m_writer.add(message.delivery()); }}, earlier);
}

void Saver::finish()
{
    if (contents().has_open_section()) {
        m_writer.end_queue({.complete = false});
    }
    m_writer.end_file();
    if (m_options.verify) {
        auto const checked = check_file(part_of(m_options.file), m_session.stop);
        if (checked.damage) {
            throw base::Error(base::ExitCode::data, checked.damage->what(),
                              "The file does not read back as it was written. Check its disk.");
        }
    }
    m_writer.publish();
    m_finished = true;
}

} // namespace rmqha::dump
