#pragma once

#include "transfer/message_field.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::transfer {

/// Counts messages by their values in some fields, in bounded memory. Pure.
class Groups {
public:
    static constexpr std::size_t k_most = 1000;           ///< groups that are reported; the rest counts as others()
    static constexpr std::size_t k_most_counted = 20'000; ///< then the smaller half is forgotten
    static constexpr std::size_t k_longest_text = 255;    ///< bytes of a value that tell groups apart

    using Key = std::vector<std::optional<std::string>>; ///< a value for each field; nothing: the message has none
    struct Group {
        Key key{};
        std::uint64_t messages = 0;
        std::optional<std::chrono::seconds> oldest{}; ///< of those whose age is known
        std::optional<std::chrono::seconds> newest{};
    };

    explicit Groups(std::vector<MessageField> fields);

    /// Returns whether the message is the first of its group.
    bool add(MessageView const& message);
    std::vector<MessageField> const& fields() const noexcept { return m_fields; }
    std::vector<Group> largest_first() const { return largest(k_most); }
    std::uint64_t others() const;

private:
    std::vector<Group> largest(std::size_t count) const;

    std::vector<MessageField> m_fields;
    std::map<Key, Group> m_groups;
    std::uint64_t m_messages = 0;
};

/// A message to be shown.
struct Sample {
    static constexpr std::size_t k_longest_body = 1024;

    std::uint64_t number = 0; ///< among those summed up, from 1
    amqp::Delivery delivery;  ///< with decoded properties, and the beginning of its body
    std::uint64_t size = 0;   ///< of the whole body
    std::optional<Death> death;
    std::optional<std::chrono::seconds> age;
};

/// What `queue inspect` tells of the messages. Pure.
class Summary {
public:
    /// Upper ends of the age classes; one more class follows.
    static constexpr std::array<std::chrono::seconds, 4> k_age_limits{std::chrono::minutes(1), std::chrono::hours(1),
                                                                      std::chrono::days(1), std::chrono::days(7)};
    using Ages = std::array<std::uint64_t, k_age_limits.size() + 1>;

    Summary(std::vector<MessageField> const& by, std::size_t samples);

    void add(MessageView const& message);

    std::uint64_t messages() const noexcept { return m_messages; }
    std::uint64_t body_bytes() const noexcept { return m_body_bytes; }
    std::uint64_t dead_letters() const noexcept { return m_dead_letters; }
    /// By origin and reason.
    Groups const& causes() const noexcept { return m_causes; }
    /// One for each field of `by`.
    std::vector<Groups> const& chosen() const noexcept { return m_chosen; }
    Ages const& ages() const noexcept { return m_ages; }
    std::uint64_t without_age() const noexcept { return m_without_age; }
    /// In the order of the queue: the first messages of different groups, filled up with the first of the others.
    std::vector<Sample> samples() const;

private:
    std::size_t m_most_samples;
    std::uint64_t m_messages = 0;
    std::uint64_t m_body_bytes = 0;
    std::uint64_t m_dead_letters = 0;
    Groups m_causes;
    std::vector<Groups> m_chosen;
    Ages m_ages{};
    std::uint64_t m_without_age = 0;
    std::vector<Sample> m_first_of_group;
    std::vector<Sample> m_further;
};

} // namespace rmqha::transfer
