#pragma once

#include "dumpfile/reader.hpp"
#include "messaging/source.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::transfer {

struct SectionSourceOptions {
    std::size_t section = 0;    ///< its index in the file
    std::uint64_t messages = 0; ///< that it has
    /// As Forwarder::forward.
    std::function<std::string(amqp::Delivery&, messaging::Message&)> forward;
    bool remember = false;                        ///< keep the fingerprints of all messages, skipped ones included
    std::optional<std::uint64_t> room_messages{}; ///< it ends before the message that exceeds these
    std::optional<std::uint64_t> room_bytes{};
    bool room_counts_properties = false;
};

/// The messages of one section, for a Publisher. Throws as Reader::next(), and Error(data) when the file has changed.
class SectionSource final : public messaging::Source {
public:
    /// `reader` must not have passed the section.
    SectionSource(dumpfile::Reader& reader, SectionSourceOptions options);

    messaging::Next next(messaging::Message& into) override;
    messaging::Position position() const override { return {.messages = m_position}; }
    bool skip_to(messaging::Position const& there) override;

    /// Why it ended at a message that cannot go; empty otherwise.
    std::string const& objection() const noexcept { return m_objection; }
    bool ran_out_of_room() const noexcept { return m_out_of_room; }
    std::vector<std::uint64_t> take_fingerprints() { return std::move(m_fingerprints); }

private:
    void read();
    void remember(messaging::Message const& message, std::string const& body);

    dumpfile::Reader& m_reader;
    SectionSourceOptions m_options;
    amqp::Delivery m_delivery;
    std::uint64_t m_position = 0;
    std::uint64_t m_given = 0;
    std::uint64_t m_bytes_given = 0;
    std::string m_objection;
    bool m_out_of_room = false;
    std::vector<std::uint64_t> m_fingerprints;
};

} // namespace rmqha::transfer
