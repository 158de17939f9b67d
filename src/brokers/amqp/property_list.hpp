#pragma once

#include "amqp/message.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::amqp {

/// The properties of a message as the bytes of a content header: flags first. Throws Error(data).
std::string encoded(Properties const& properties);
/// The reverse. Throws Failure(not_amqp).
Properties decoded(std::string_view list);

/// A view of encoded properties, to look into them and edit them without decoding: what is not edited stays the same
/// bytes. Looking allocates nothing. A list that is cut short reads as if it ended there.
class PropertyList {
public:
    struct Header {
        std::string_view name;
        std::string_view bytes; ///< the whole field: name, type and value
    };
    /// What edited() changes.
    struct Edit {
        std::function<bool(std::string_view name)> removes_header{}; ///< may be null
        std::string_view added_headers{};                            ///< encoded fields
        bool removes_user_id = false;
    };

    /// `list` must outlive it.
    explicit PropertyList(std::string_view list);

    std::optional<std::string_view> expiration() const { return m_expiration; }
    std::optional<std::string_view> type() const { return m_type; }
    std::optional<std::string_view> user_id() const { return m_user_id; }

    void for_each_header(auto const& visit) const
    {
        for (auto rest = m_fields; !rest.empty();) {
            visit(take_header(rest));
        }
    }

    /// A table of headers that is left empty by this is removed.
    std::string edited(Edit const& edit) const;
    /// Tells lists apart by all but their headers.
    std::uint64_t digest_without_headers(std::uint64_t before) const;

    /// The encoded field of this name whose value is an array of strings. Each is at most 255 bytes.
    static std::string list_header(std::string_view name, std::vector<std::string_view> const& elements);

private:
    static Header take_header(std::string_view& fields);

    std::size_t m_flags = 0;
    std::string_view m_before; ///< between flags and headers
    std::string_view m_fields; ///< of the headers
    std::string_view m_after;
    std::optional<std::string_view> m_expiration;
    std::optional<std::string_view> m_type;
    std::optional<std::string_view> m_user_id;
};

} // namespace rmqha::amqp
