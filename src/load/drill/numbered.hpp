#pragma once

#include "messaging/source.hpp"

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

namespace rmqha::drill {

/// Messages of one publisher at most; its consumers remember 3 bytes of each.
inline constexpr std::uint64_t k_most_numbers = 100'000'000;

/// Which message of which publisher a body is.
struct Mark {
    std::size_t publisher = 0;
    std::uint64_t number = 0; ///< from 1
};
/// Nothing when it is none of ours.
std::optional<Mark> mark_in(std::string const& body);

struct NumberedOptions {
    std::size_t publisher = 0;
    std::string queue;
    std::size_t body_size = 0; ///< bytes, at least; it is as long as the mark needs
    bool persistent = true;
};

/// Messages with marks, numbered on and on, until there were enough.
class Numbered final : public messaging::Source {
public:
    /// `enough` must outlive it.
    Numbered(NumberedOptions options, std::atomic<bool> const& enough);

    messaging::Next next(messaging::Message& into) override;

private:
    NumberedOptions const m_options;
    std::atomic<bool> const& m_enough;
    std::uint64_t m_given = 0;
};

} // namespace rmqha::drill
