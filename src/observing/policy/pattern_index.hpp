#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::policy {

/// Tells which of many patterns may match a name, without trying them: each is filed under a text that all its matches
/// contain. Pure.
class PatternIndex {
public:
    explicit PatternIndex(std::vector<std::string_view> const& patterns = {});

    /// Their places in rising order: all that match, and with thousands of patterns mostly few others.
    std::vector<std::size_t> near(std::string_view name) const;

private:
    std::map<std::string, std::vector<std::size_t>, std::less<>> m_places; ///< by that text, which may be empty
    std::set<std::size_t> m_lengths;                                       ///< of the texts
};

} // namespace rmqha::policy
