#include "transfer/section_source.hpp"

#include "transfer/address.hpp"

#include <utility>

namespace rmqha::transfer {

SectionSource::SectionSource(dumpfile::Reader& reader, SectionSourceOptions options)
    : m_reader(reader), m_options(std::move(options))
{
    m_fingerprints.reserve(m_options.remember ? m_options.messages : 0);
}

void SectionSource::read()
{
    auto const& sections = m_reader.contents().sections;
    bool found = m_reader.next(m_delivery);
    while (found && sections.size() <= m_options.section) {
        found = m_reader.next(m_delivery);
    }
    if (!found || sections.size() != m_options.section + 1) {
        base::fail(base::ExitCode::data, "the dump file has changed since it was checked");
    }
}

void SectionSource::remember(messaging::Message const& message, std::string const& body)
{
    if (m_options.remember) {
        m_fingerprints.push_back(fingerprint(message.routing_key, message.encoded_properties, body));
    }
}

bool SectionSource::skip_to(messaging::Position const& there)
{
    for (messaging::Message message; m_position < there.messages && m_position < m_options.messages; ++m_position) {
        read();
        if (m_options.remember && m_options.forward(m_delivery, message).empty()) {
            remember(message, m_delivery.body);
        }
    }
    return true;
}

messaging::Next SectionSource::next(messaging::Message& into)
{
    if (m_position == m_options.messages) {
        return messaging::Next::end;
    }
    read();
    m_objection = m_options.forward(m_delivery, into);
    if (!m_objection.empty()) {
        return messaging::Next::end;
    }
    m_bytes_given += m_delivery.body.size() + (m_options.room_counts_properties ? into.encoded_properties.size() : 0);
    m_out_of_room =
        m_given == m_options.room_messages || (m_options.room_bytes && m_bytes_given > *m_options.room_bytes);
    if (m_out_of_room) {
        return messaging::Next::end;
    }
    remember(into, m_delivery.body);
    // A swap, so that the publisher's slots do not each keep the memory of the largest message they ever held.
    std::string(std::move(m_delivery.body)).swap(into.body);
    ++m_position;
    ++m_given;
    return messaging::Next::message;
}

} // namespace rmqha::transfer
