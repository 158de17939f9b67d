#include "topology/argument_hash.hpp"

#include <array>
#include <bit>
#include <cmath>
#include <string_view>

namespace rmqha::topology {

namespace {

using Word = std::uint32_t;

constexpr Word k_golden_ratio = 0x9e3779b9; // each kind of term is hashed with its own multiple of it

/// Bob Jenkins' lookup2 mixing step.
void mix(std::array<Word, 3>& words)
{
    constexpr std::array k_shifts{13, 8, 13, 12, 16, 5, 3, 10, 15};
    for (std::size_t i = 0; i < k_shifts.size(); ++i) {
        auto const last = words.at((i + 2) % 3);
        auto& word = words.at(i % 3);
        word -= words.at((i + 1) % 3) + last;
        word ^= i % 3 == 1 ? last << k_shifts.at(i) : last >> k_shifts.at(i);
    }
}

char const* type_atom(amqp::Value const& value)
{
    using amqp::NumberType;
    switch (value.type) {
    case NumberType::int8:
        return "byte";
    case NumberType::uint8:
        return "unsignedbyte";
    case NumberType::int16:
        return "short";
    case NumberType::uint16:
        return "unsignedshort";
    case NumberType::int32:
        return "signedint";
    case NumberType::uint32:
        return "unsignedint";
    case NumberType::float32:
        return "float";
    case NumberType::decimal:
        return "decimal";
    case NumberType::uint64:
    case NumberType::widest:
        break;
    }
    constexpr std::array k_by_alternative{"void",   "bool",      "long",  "double", "longstr",
                                          "binary", "timestamp", "array", "table"};
    return k_by_alternative.at(value.data.index());
}

/// Takes the parts of a term in the order in which Erlang visits them.
class TermHash {
public:
    Word result() const { return m_hash; }

    void add(amqp::Table const& table)
    {
        for (auto const& field : table) {
            add_tuple(3);
            add(field.name);
            add_typed(field.value);
        }
        add_end_of_list();
    }

private:
    void add_words(Word first, Word second, Word multiple)
    {
        std::array<Word, 3> words{k_golden_ratio * multiple + first, k_golden_ratio * multiple + second, m_hash};
        mix(words);
        m_hash = words[2];
    }

    void add_tuple(Word size) { add_words(size, 0, 9); }
    void add_end_of_list() { add_words(2, 0, 2); }

    void add_atom(std::string_view name)
    {
        Word hash = 0;
        for (char const c : name) {
            hash = (hash << 4U) + static_cast<unsigned char>(c);
            Word const high = hash & 0xf0000000U;
            hash ^= (high >> 24U) ^ high;
        }
        add_words(hash, 0, 3);
    }

    void add_typed(amqp::Value const& value)
    {
        add_atom(type_atom(value));
        if (auto const* const number = std::get_if<double>(&value.data);
            number != nullptr && value.type == amqp::NumberType::decimal) {
            add_tuple(2);
            add(std::int64_t{value.scale});
            add(static_cast<std::int64_t>(std::llround(*number * std::pow(10.0, value.scale))));
        } else {
            std::visit([this](auto const& data) { this->add(data); }, value.data);
        }
    }

    void add(std::monostate /*void*/) { add_atom("undefined"); }
    void add(bool truth) { add_atom(truth ? "true" : "false"); }
    void add(amqp::Binary const& binary) { add(binary.bytes); }
    void add(amqp::Timestamp time) { add(static_cast<std::int64_t>(time.seconds)); }

    void add(std::int64_t number)
    {
        constexpr std::int64_t k_small = 1 << 27;
        auto const size = number < 0 ? 0 - static_cast<std::uint64_t>(number) : static_cast<std::uint64_t>(number);
        if (number < -k_small || number >= k_small) {
            add_words(static_cast<Word>(size), static_cast<Word>(size >> 32U), number < 0 ? 10 : 11);
            return;
        }
        if (number < 0) {
            add_words(static_cast<Word>(size), 0, 1);
        }
        add_words(static_cast<Word>(number), 0, 1);
    }

    void add(double number)
    {
        auto const bits = std::bit_cast<std::uint64_t>(number == 0 ? 0.0 : number);
        add_words(static_cast<Word>(bits >> 32U), static_cast<Word>(bits), 12);
    }

    void add(std::string const& bytes)
    {
        constexpr std::size_t k_block = 12;
        m_hash += k_golden_ratio * 13;
        if (bytes.empty()) {
            return;
        }
        std::array<Word, 3> words{k_golden_ratio, k_golden_ratio, m_hash};
        auto const whole = bytes.size() - bytes.size() % k_block;
        for (std::size_t i = 0; i < bytes.size(); ++i) {
            auto const at = i % k_block;
            auto const skipped = i >= whole && at >= 8 ? 1U : 0U; // that byte of the last block is for the length
            words.at(at / 4) += Word{static_cast<unsigned char>(bytes[i])} << (8 * (at % 4 + skipped));
            if (at == k_block - 1) {
                mix(words);
            }
        }
        words[2] += static_cast<Word>(bytes.size());
        mix(words);
        m_hash = words[2];
    }

    void add(amqp::Array const& array)
    {
        for (auto const& item : array) {
            add_tuple(2);
            add_typed(item);
        }
        add_end_of_list();
    }

    Word m_hash = 0;
};

} // namespace

std::uint32_t argument_hash(amqp::Table const& arguments)
{
    TermHash hash;
    hash.add(arguments);
    return hash.result();
}

} // namespace rmqha::topology
