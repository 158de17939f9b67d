#include "amqp/property_list.hpp"

#include "amqp/big_endian.hpp"
#include "amqp/codec.hpp"
#include "amqp/nesting.hpp"
#include "base/digest.hpp"

namespace rmqha::amqp {

namespace {

constexpr std::size_t k_flags_size = 2;
constexpr std::size_t k_long_size = 4;
constexpr std::size_t k_headers_flag = AMQP_BASIC_HEADERS_FLAG;
constexpr std::size_t k_user_id_flag = AMQP_BASIC_USER_ID_FLAG;

std::string_view cut(std::string_view& bytes, std::size_t count)
{
    auto const front = bytes.substr(0, count);
    bytes.remove_prefix(front.size());
    return front;
}

std::size_t cut_number(std::string_view& bytes, std::size_t width)
{
    std::size_t number = 0;
    for (char const byte : cut(bytes, width)) {
        number = number << 8U | static_cast<unsigned char>(byte);
    }
    return number;
}

/// Bytes that follow their number, which takes `width` bytes.
std::string_view cut_sized(std::string_view& bytes, std::size_t width)
{
    auto const size = cut_number(bytes, width);
    return cut(bytes, size);
}

} // namespace

PropertyList::PropertyList(std::string_view list) : m_flags(cut_number(list, k_flags_size))
{
    auto const has = [&](std::size_t flag) { return (m_flags & flag) != 0; };
    auto const skip = [&](std::size_t flag, std::size_t size) { cut(list, has(flag) ? size : 0); };
    auto const property = [&](std::size_t flag) {
        return has(flag) ? std::optional(cut_sized(list, 1)) : std::nullopt;
    };
    auto const values = list;
    property(AMQP_BASIC_CONTENT_TYPE_FLAG);
    property(AMQP_BASIC_CONTENT_ENCODING_FLAG);
    m_before = values.substr(0, values.size() - list.size());
    if (has(k_headers_flag)) {
        m_fields = cut_sized(list, k_long_size);
    }
    m_after = list;
    skip(AMQP_BASIC_DELIVERY_MODE_FLAG, 1);
    skip(AMQP_BASIC_PRIORITY_FLAG, 1);
    property(AMQP_BASIC_CORRELATION_ID_FLAG);
    property(AMQP_BASIC_REPLY_TO_FLAG);
    m_expiration = property(AMQP_BASIC_EXPIRATION_FLAG);
    property(AMQP_BASIC_MESSAGE_ID_FLAG);
    skip(AMQP_BASIC_TIMESTAMP_FLAG, sizeof(std::uint64_t));
    m_type = property(AMQP_BASIC_TYPE_FLAG);
    m_user_id = property(k_user_id_flag);
}

PropertyList::Header PropertyList::take_header(std::string_view& fields)
{
    auto const all = fields;
    auto const name = cut_sized(fields, 1);
    auto const kind = static_cast<char>(cut_number(fields, 1));
    if (kind == 'F' || kind == 'A' || kind == 'S' || kind == 'x') {
        cut_sized(fields, k_long_size);
    } else {
        cut(fields, fixed_size(kind));
    }
    return {name, all.substr(0, all.size() - fields.size())};
}

std::string PropertyList::edited(Edit const& edit) const
{
    std::string fields;
    for_each_header([&](Header const& header) {
        if (!edit.removes_header || !edit.removes_header(header.name)) {
            fields += header.bytes;
        }
    });
    fields += edit.added_headers;
    auto flags = m_flags;
    if (!fields.empty()) {
        flags |= k_headers_flag;
    } else if (!m_fields.empty()) {
        flags &= ~k_headers_flag;
    }
    std::string after(m_after);
    if (edit.removes_user_id && m_user_id) {
        flags &= ~k_user_id_flag;
        auto const value_at = static_cast<std::size_t>(m_user_id->data() - m_after.data());
        after.erase(value_at == 0 ? 0 : value_at - 1, m_user_id->size() + 1);
    }
    auto list = big_endian(flags, k_flags_size).append(m_before);
    if ((flags & k_headers_flag) != 0) {
        list.append(big_endian(fields.size(), k_long_size)).append(fields);
    }
    return list.append(after);
}

std::uint64_t PropertyList::digest_without_headers(std::uint64_t before) const
{
    return base::digest(m_after, base::digest(m_before, before + (m_flags & ~k_headers_flag)));
}

std::string PropertyList::list_header(std::string_view name, std::vector<std::string_view> const& elements)
{
    std::string value;
    for (auto const element : elements) {
        value.append("S").append(big_endian(element.size(), k_long_size)).append(element);
    }
    return big_endian(name.size(), 1).append(name) + "A" + big_endian(value.size(), k_long_size) + value;
}

} // namespace rmqha::amqp
