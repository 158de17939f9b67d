#pragma once

#include "dumpfile/reader.hpp"
#include "transfer/move.hpp"

#include <filesystem>
#include <set>
#include <string>

namespace rmqha::dump {

struct LoadOptions {
    std::filesystem::path file;
    std::string to{};   ///< empty: each queue of the file into the queue of its name
    std::string from{}; ///< only this queue of the file; empty: all
    bool verify = false;
    bool resume = false;  ///< continue an interrupted load
    bool restart = false; ///< forget one
    bool replaces_keys = false;
    bool preview = false;        ///< it will not run
    bool is_vhost_chosen = true; ///< else it must be the one that the file is from
    double rate = 0;             ///< messages per second; 0: as fast as possible
    std::uint16_t window = 1000;
    std::set<std::string> accepted{}; ///< keys of differences
};

/// What became of one section of a file.
struct LoadReport {
    transfer::MoveReport transfer; ///< as of a copy; what remains is what --resume would publish
    std::uint64_t messages = 0;    ///< in the file
    std::uint64_t earlier = 0;     ///< loaded by an interrupted run
};

/// One section of a file into one queue. How far it came is kept in rmqha's state. Not thread-safe.
class SectionLoad {
public:
    struct Place {
        dumpfile::Contents const& contents;
        std::size_t section = 0;
    };

    /// Looks at the target, and changes nothing. Throws Error(no) when it does not exist.
    SectionLoad(session::Session& session, session::Amqp& amqp, LoadOptions const& options, Place place);

    LoadReport const& report() const noexcept { return m_report; }
    bool was_interrupted() const noexcept { return m_interrupted; }
    /// `reader` must not have passed the section. Returns whether all of it is in the target. Throws as
    /// Publisher::run(); report() is complete even then.
    bool run(dumpfile::Reader& reader, transfer::MoveProgress const& progress);
    /// Removes the record of its progress.
    void forget() const noexcept;

private:
    transfer::QueueFacts origin_facts() const;
    topology::Model const* model();
    transfer::Comparison comparison();
    void find_differences();
    void publish(dumpfile::Reader& reader, transfer::Router& router, transfer::MoveProgress const& progress);
    void check_growth();

    session::Session& m_session;
    session::Amqp& m_amqp;
    LoadOptions const& m_options;
    Place m_place;
    transfer::QueueFacts m_target;
    transfer::QueueFacts m_origin;
    std::optional<std::unique_ptr<topology::Model const>> m_model; ///< once it was asked for
    std::filesystem::path m_progress_file;
    bool m_interrupted = false;
    std::vector<std::uint64_t> m_published; ///< fingerprints, to verify
    LoadReport m_report;
};

} // namespace rmqha::dump
