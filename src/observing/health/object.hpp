#pragma once

#include <compare>
#include <string>

namespace rmqha::health {

/// What a finding is about. JSON keys, Nagios output and alert labels come from its parts. Its text is for people, and
/// identifies it: two objects with the same text are equal.
class Object {
public:
    Object() = default;
    /// One that has no parts: "cluster", "queues", "clients".
    Object(char const* text) : m_text(text) {} // NOLINT(google-explicit-constructor): a literal names no node or queue

    /// One that has no parts, such as a list of nodes or a client.
    static Object described_as(std::string text);
    /// `label` as Node::label() has it.
    static Object of_node(std::string label);
    /// `vhost "v" on rabbit@a`
    static Object of_vhost(std::string vhost, std::string node);
    /// `queue "q" in vhost "v"`
    static Object of_queue(std::string vhost, std::string name);
    /// For recordings and older state files, which hold only the text.
    static Object from_stored_text(std::string const& text);

    std::string const& text() const noexcept { return m_text; }
    /// The parts are empty where the object has none.
    std::string const& vhost() const noexcept { return m_vhost; }
    std::string const& queue() const noexcept { return m_queue; }
    std::string const& node() const noexcept { return m_node; }

    /// The object as it is read back from a JSON file, which holds only valid UTF-8.
    Object as_stored() const;

    bool operator==(Object const& other) const noexcept { return m_text == other.m_text; }
    std::strong_ordering operator<=>(Object const& other) const noexcept { return m_text <=> other.m_text; }

private:
    std::string m_text;
    std::string m_vhost;
    std::string m_queue;
    std::string m_node;
};

} // namespace rmqha::health
