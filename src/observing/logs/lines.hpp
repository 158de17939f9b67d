#pragma once

#include <algorithm>
#include <cstring>
#include <string>
#include <string_view>

namespace rmqha::logs {

/// Cuts text that comes in pieces into lines, without their ends. Of a line longer than 64 KiB the rest is passed over.
class Lines {
public:
    template <typename See>
    void take(std::string_view text, See const& see)
    {
        while (!text.empty()) {
            auto const* const end = static_cast<char const*>(std::memchr(text.data(), '\n', text.size()));
            auto const length = end == nullptr ? text.size() : static_cast<std::size_t>(end - text.data());
            auto const line = text.substr(0, length);
            text.remove_prefix(std::min(length + 1, text.size()));
            if (end != nullptr && m_partial.empty()) {
                see(line.substr(0, k_longest));
                continue;
            }
            m_partial.append(line.substr(0, k_longest - m_partial.size()));
            if (end != nullptr) {
                see(std::string_view(m_partial));
                m_partial.clear();
            }
        }
    }

    /// After the last piece: a line without an end.
    template <typename See>
    void end(See const& see)
    {
        if (!m_partial.empty()) {
            see(std::string_view(m_partial));
            m_partial.clear();
        }
    }

private:
    static constexpr std::size_t k_longest = std::size_t{64} * 1024;

    std::string m_partial; ///< a line whose end has not come yet
};

} // namespace rmqha::logs
