#include "site/pair.hpp"

#include "base/not_found.hpp"
#include "base/shell.hpp"

#include <algorithm>

namespace rmqha::site {

using base::Error;
using base::ExitCode;

std::optional<StoredRecord> read_record(Site& site)
{
    auto const text = site.parameter(k_site_name);
    auto stored = text ? parse_record(*text) : std::nullopt;
    if (text && !stored) {
        throw Error(ExitCode::data, fmt::format("cannot read the global parameter \"{}\"", k_site_name),
                    "It was edited, or written by a newer rmqha.");
    }
    return stored;
}

Pair::Pair(session::Session& session, PairNames const& names, std::string const& command)
    : m_session(session), m_sides{Side{{session, names.active, command}}, Side{{session, names.standby, command}}}
{
}

void Pair::refresh()
{
    m_record.reset();
    for (std::size_t i = 0; i < m_sides.size(); ++i) {
        auto& side = m_sides.at(i);
        side.failure.reset();
        side.stored.reset();
        try {
            side.stored = read_record(side.site);
        } catch (Error const& error) {
            side.failure =
                Error(error.code(), fmt::format("{}: {}", side.site.title(), error.what()),
                      error.code() == ExitCode::unavailable && !side.site.has_tunnel()
                          ? base::advice("`{}` shows the state of both sites.", base::command("rmqha site status"))
                          : error.hint());
        }
        if (side.stored && (!m_record || is_newer(side.stored->record, *m_record))) {
            m_record = side.stored->record;
            m_active = side.stored->self == m_record->active ? i : 1 - i;
        }
    }
    auto const& first = m_sides[0].stored;
    auto const& second = m_sides[1].stored;
    if (!first || !second) {
        return;
    }
    auto const both = fmt::format("{} and {}", m_sides[0].site.title(), m_sides[1].site.title());
    if (!std::ranges::equal(first->record.members, second->record.members, {}, &Member::id, &Member::id)) {
        throw Error(ExitCode::config, both + " were not set up with each other",
                    "Check --active and --standby. To reuse a site that has been replaced, reset its nodes.");
    }
    if (first->self == second->self) {
        throw Error(ExitCode::config, both + " are the same cluster, or one was made from the definitions of the other",
                    base::advice("In the second case, run `{}` on the copy.",
                                 base::command("rabbitmqctl clear_global_parameter {}", k_site_name)));
    }
}

Record const& Pair::record() const
{
    if (m_record) {
        return *m_record;
    }
    for (auto const& side : m_sides) {
        if (side.failure) {
            throw Error(*side.failure);
        }
    }
    throw base::NotFound(
        ExitCode::no,
        fmt::format("{} and {} are not set up as a pair", m_sides[0].site.title(), m_sides[1].site.title()),
        base::advice("Begin with `{}`.", command("rmqha site plan")));
}

Slot Pair::slot_of(Site const& site) const
{
    auto const active = m_record ? m_record->active : 0;
    return &site == &m_sides.at(m_active).site ? active : other_slot(active);
}

void Pair::require_member(Site const& site) const
{
    auto const& side = side_of(site);
    if (side.failure) {
        throw Error(*side.failure);
    }
    if (!side.stored) {
        throw Error(ExitCode::no,
                    site.title() + ": not part of this pair; it was rebuilt, or its context names another cluster",
                    slot_of(site) == record().active
                        ? base::advice("If its messages are lost, the standby has their copies: `{}`.",
                                       command("rmqha site switch --disaster"))
                        : base::advice("To make it the standby, run `{}`.", command("rmqha site setup")));
    }
}

bool Pair::has_stale_record() const
{
    return std::ranges::any_of(
        m_sides, [&](Side const& side) { return side.stored && is_newer(record(), side.stored->record); });
}

void Pair::write(Record record)
{
    ++record.revision;
    auto const store = [&](Side& side, Slot self) {
        StoredRecord stored{record, self};
        side.site.set_parameter(k_site_name, record_json(stored));
        side.stored = std::move(stored);
    };
    auto const next = slot_of(active()) == record.active ? m_active : 1 - m_active;
    store(m_sides.at(next), record.active);
    m_active = next;
    m_record = record;
    if (auto& other = m_sides.at(1 - next); !other.failure && !is_after_disaster(record.phase)) {
        store(other, record.standby());
    }
}

void Pair::adopt(Site const& site, StoredRecord const& stored)
{
    m_sides.at(&site == &m_sides[0].site ? 0 : 1).stored = stored;
    m_record = stored.record;
}

base::Advice Pair::command(std::string const& pattern) const
{
    return base::command(pattern + " {}", options());
}

std::vector<std::string> Pair::options() const
{
    return {"--active", m_sides.at(m_active).site.name(), "--standby", m_sides.at(1 - m_active).site.name()};
}

} // namespace rmqha::site
