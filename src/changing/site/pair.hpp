#pragma once

#include "base/advice.hpp"
#include "site/record.hpp"
#include "site/site.hpp"

namespace rmqha::site {

/// The contexts of two sites. Once they are set up, their record decides which one is active.
struct PairNames {
    std::string active;
    std::string standby;
};

/// Two sites and their record. Not thread-safe.
class Pair {
public:
    Pair(session::Session& session, PairNames const& names, std::string const& command);

    /// Reads the record at both sites, and takes the newer one. That a site does not answer is no error: see failure().
    /// Throws Error(config) if they belong to different pairs, or are one cluster.
    void refresh();

    bool has_record() const { return m_record.has_value(); }
    /// Throws Error if neither site has one.
    Record const& record() const;

    Site& active() { return m_sides.at(m_active).site; }
    Site& standby() { return m_sides.at(1 - m_active).site; }
    session::Session& session() { return m_session; }
    Slot slot_of(Site const& site) const;

    /// Why the site did not answer; nothing if it did.
    std::optional<base::Error> const& failure(Site const& site) const { return side_of(site).failure; }
    /// Whether the site answered, and has a record of this pair.
    bool is_member(Site const& site) const { return side_of(site).stored.has_value(); }
    /// Throws Error unless it is_member().
    void require_member(Site const& site) const;
    /// Whether a member has missed the last change of the record.
    bool has_stale_record() const;

    /// Stores the next revision at the site that it makes active, and then at the other, if that has answered. After a
    /// disaster, the lost site gets it only when it rejoins.
    void write(Record record);

    /// Takes a later revision of the same decision, which the site has stored.
    void adopt(Site const& site, StoredRecord const& stored);

    /// "--active east --standby west".
    std::vector<std::string> options() const;
    /// A subcommand of `site`, with those.
    base::Advice command(std::string const& pattern) const;

private:
    struct Side {
        Site site;
        std::optional<StoredRecord> stored{};
        std::optional<base::Error> failure{};
    };

    Side const& side_of(Site const& site) const { return m_sides.at(&site == &m_sides[0].site ? 0 : 1); }

    session::Session& m_session;
    std::array<Side, 2> m_sides;
    std::size_t m_active = 0; ///< in m_sides
    std::optional<Record> m_record;
};

/// Nothing if the site has none. Throws Error, also for a record that cannot be read.
std::optional<StoredRecord> read_record(Site& site);

} // namespace rmqha::site
