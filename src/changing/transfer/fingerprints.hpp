#pragma once

#include <cstdint>
#include <vector>

namespace rmqha::transfer {

/// A multiset of message fingerprints (see fingerprint()) that only shrinks. Takes 12 bytes for each.
class Fingerprints {
public:
    Fingerprints() = default;
    explicit Fingerprints(std::vector<std::uint64_t> all);

    /// Removes one occurrence, and returns whether there was one.
    bool remove(std::uint64_t fingerprint);
    std::uint64_t size() const noexcept { return m_size; }

private:
    std::vector<std::uint64_t> m_sorted;
    std::vector<std::uint32_t> m_removed; ///< of equal ones, at the index of the first
    std::uint64_t m_size = 0;
};

} // namespace rmqha::transfer
