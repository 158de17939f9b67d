#include "amqp/codec.hpp"
#include "base/error.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

namespace rmqha::amqp {

namespace {

Value value_of(amqp_field_value_t const& wire)
{
    auto const integer = [](auto number, NumberType type) { return Value{static_cast<std::int64_t>(number), type}; };
    switch (wire.kind) {
    case AMQP_FIELD_KIND_BOOLEAN:
        return {wire.value.boolean != 0};
    case AMQP_FIELD_KIND_I8:
        return integer(wire.value.i8, NumberType::int8);
    case AMQP_FIELD_KIND_U8:
        return integer(wire.value.u8, NumberType::uint8);
    case AMQP_FIELD_KIND_I16:
        return integer(wire.value.i16, NumberType::int16);
    case AMQP_FIELD_KIND_U16:
        return integer(wire.value.u16, NumberType::uint16);
    case AMQP_FIELD_KIND_I32:
        return integer(wire.value.i32, NumberType::int32);
    case AMQP_FIELD_KIND_U32:
        return integer(wire.value.u32, NumberType::uint32);
    case AMQP_FIELD_KIND_I64:
        return integer(wire.value.i64, NumberType::widest);
    case AMQP_FIELD_KIND_U64:
        return integer(wire.value.u64, NumberType::uint64);
    case AMQP_FIELD_KIND_F32:
        return {static_cast<double>(wire.value.f32), NumberType::float32};
    case AMQP_FIELD_KIND_F64:
        return {wire.value.f64};
    case AMQP_FIELD_KIND_DECIMAL:
        return {wire.value.decimal.value / std::pow(10.0, wire.value.decimal.decimals), NumberType::decimal,
                wire.value.decimal.decimals};
    case AMQP_FIELD_KIND_UTF8:
        return {text(wire.value.bytes)};
    case AMQP_FIELD_KIND_BYTES:
        return {Binary{text(wire.value.bytes)}};
    case AMQP_FIELD_KIND_TIMESTAMP:
        return {Timestamp{wire.value.u64}};
    case AMQP_FIELD_KIND_TABLE:
        return {table_of(wire.value.table)};
    case AMQP_FIELD_KIND_ARRAY: {
        Array array;
        for (int i = 0; i < wire.value.array.num_entries; ++i) {
            array.push_back(value_of(wire.value.array.entries[i]));
        }
        return {std::move(array)};
    }
    default:
        return {};
    }
}

template <typename Narrow>
Narrow narrowed(std::int64_t number)
{
    if (!std::in_range<Narrow>(number)) {
        base::fail(base::ExitCode::data, "{}: out of range for the type of this header or argument", number);
    }
    return static_cast<Narrow>(number);
}

amqp_field_value_t wire_integer(std::int64_t number, NumberType type)
{
    switch (type) {
    case NumberType::int8:
        return {AMQP_FIELD_KIND_I8, {.i8 = narrowed<std::int8_t>(number)}};
    case NumberType::uint8:
        return {AMQP_FIELD_KIND_U8, {.u8 = narrowed<std::uint8_t>(number)}};
    case NumberType::int16:
        return {AMQP_FIELD_KIND_I16, {.i16 = narrowed<std::int16_t>(number)}};
    case NumberType::uint16:
        return {AMQP_FIELD_KIND_U16, {.u16 = narrowed<std::uint16_t>(number)}};
    case NumberType::int32:
        return {AMQP_FIELD_KIND_I32, {.i32 = narrowed<std::int32_t>(number)}};
    case NumberType::uint32:
        return {AMQP_FIELD_KIND_U32, {.u32 = narrowed<std::uint32_t>(number)}};
    case NumberType::uint64:
        return {AMQP_FIELD_KIND_U64, {.u64 = static_cast<std::uint64_t>(number)}};
    default:
        return {AMQP_FIELD_KIND_I64, {.i64 = number}};
    }
}

amqp_field_value_t wire_real(double number, Value const& value)
{
    bool const single = value.type == NumberType::float32;
    // RabbitMQ 4.0 closes the connection over it (541): Erlang has no such number
    if (!std::isfinite(number) || (single && std::abs(number) > std::numeric_limits<float>::max())) {
        base::fail(base::ExitCode::data, "{}: the broker supports only finite numbers in headers and arguments",
                   number);
    }
    if (value.type == NumberType::decimal) {
        auto const digits = narrowed<std::uint32_t>(std::llround(number * std::pow(10.0, value.scale)));
        return {AMQP_FIELD_KIND_DECIMAL, {.decimal = {value.scale, digits}}};
    }
    if (single) {
        return {AMQP_FIELD_KIND_F32, {.f32 = static_cast<float>(number)}};
    }
    return {AMQP_FIELD_KIND_F64, {.f64 = number}};
}

} // namespace

Table table_of(amqp_table_t const& wire)
{
    Table table;
    table.reserve(static_cast<std::size_t>(std::max(wire.num_entries, 0)));
    for (int i = 0; i < wire.num_entries; ++i) {
        table.push_back({text(wire.entries[i].key), value_of(wire.entries[i].value)});
    }
    return table;
}

WireTable::WireTable(Table const& table)
{
    constexpr std::size_t k_longest_name = 255; // rabbitmq-c would cut the size, not the name, and garble the frame
    m_entries.reserve(table.size());
    for (auto const& field : table) {
        if (field.name.size() > k_longest_name) {
            base::fail(base::ExitCode::data, "\"{}...\": the name of a header or argument is longer than {} bytes",
                       field.name.substr(0, 20), k_longest_name);
        }
        m_entries.push_back({bytes_of(field.name), value_of(field.value)});
    }
}

amqp_field_value_t WireTable::value_of(Value const& value)
{
    amqp_field_value_t wire{};
    auto const set = [&](auto kind) -> auto&
    {
        wire.kind = static_cast<std::uint8_t>(kind);
        return wire.value;
    };
    if (auto const* const boolean = std::get_if<bool>(&value.data)) {
        set(AMQP_FIELD_KIND_BOOLEAN).boolean = *boolean ? 1 : 0;
    } else if (auto const* const integer = std::get_if<std::int64_t>(&value.data)) {
        wire = wire_integer(*integer, value.type);
    } else if (auto const* const number = std::get_if<double>(&value.data)) {
        wire = wire_real(*number, value);
    } else if (auto const* const string = std::get_if<std::string>(&value.data)) {
        set(AMQP_FIELD_KIND_UTF8).bytes = bytes_of(*string);
    } else if (auto const* const binary = std::get_if<Binary>(&value.data)) {
        set(AMQP_FIELD_KIND_BYTES).bytes = bytes_of(binary->bytes);
    } else if (auto const* const time = std::get_if<Timestamp>(&value.data)) {
        set(AMQP_FIELD_KIND_TIMESTAMP).u64 = time->seconds;
    } else if (auto const* const table = std::get_if<Table>(&value.data)) {
        m_tables.emplace_back(*table);
        set(AMQP_FIELD_KIND_TABLE).table = m_tables.back().get(); // its entries keep their place when m_tables grows
    } else if (auto const* const array = std::get_if<Array>(&value.data)) {
        std::vector<amqp_field_value_t> values;
        values.reserve(array->size());
        for (auto const& element : *array) {
            values.push_back(value_of(element));
        }
        m_arrays.push_back(std::move(values));
        set(AMQP_FIELD_KIND_ARRAY).array = {static_cast<int>(m_arrays.back().size()), m_arrays.back().data()};
    } else {
        set(AMQP_FIELD_KIND_VOID);
    }
    return wire;
}

} // namespace rmqha::amqp
