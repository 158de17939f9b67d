#pragma once

#include "config/settings.hpp"

#include <cstdint>
#include <filesystem>

namespace rmqha::migration {

/// How many messages migrations in place have sent through the default exchange of a vhost, in a file of this user.
/// While the broker counts exactly as many, nobody else uses that exchange. A file that is lost or wrong only costs an
/// --accept, so nothing here fails. Thread-safe.
class OwnMessages {
public:
    explicit OwnMessages(config::Settings const& settings);

    std::uint64_t count() const;
    void add(std::uint64_t messages) const;
    void reset() const;

    /// A kill, of rmqha or of a node, spoils the count. So a run that has found no other publishers leaves word of it,
    /// which holds for an hour unless the run finishes.
    void begin_run() const;
    void end_run() const;
    bool has_unfinished_run() const;

private:
    std::filesystem::path m_file;
    std::filesystem::path m_run_file = m_file.string() + ".run";
};

} // namespace rmqha::migration
