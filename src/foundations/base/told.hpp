#pragma once

#include <compare>
#include <concepts>
#include <optional>
#include <type_traits>
#include <utility>

namespace rmqha::base {

/// What a broker said of itself, or did not say. Not said is not 0, not false and not empty: so there is no value_or(),
/// and whoever goes on without a value has to say so. `told == true` and `told > 0` are "it said so"; what was not said
/// comes before all values, so ask for what is wrong with ==, > and >=, never for what is well with < or !=.
template <typename Value>
class Told {
public:
    Told() = default;
    Told(std::nullopt_t /*not said*/) {}
    Told(std::optional<Value> value) : m_value(std::move(value)) {}
    template <typename Other>
    requires(std::convertible_to<Other&&, Value> && !std::same_as<std::remove_cvref_t<Other>, Told>) Told(Other&& value)
        : m_value(static_cast<Value>(std::forward<Other>(value)))
    {
    }

    explicit operator bool() const noexcept { return m_value.has_value(); }
    bool has_value() const noexcept { return m_value.has_value(); }
    operator std::optional<Value> const&() const noexcept { return m_value; }

    Value& operator*() noexcept { return *m_value; }
    Value const& operator*() const noexcept { return *m_value; }
    Value* operator->() noexcept { return &*m_value; }
    Value const* operator->() const noexcept { return &*m_value; }

    template <typename... Arguments>
    Value& emplace(Arguments&&... arguments)
    {
        return m_value.emplace(std::forward<Arguments>(arguments)...);
    }
    void reset() noexcept { m_value.reset(); }

    /// Of a list or text: what is known of it, for who looks for something in it. That nothing is found proves nothing.
    Value const& known() const requires(!std::is_arithmetic_v<Value>)
    {
        static Value const none{};
        return m_value ? *m_value : none;
    }

    /// Of a count: it is at least this. For sums and rankings; never show it as the count.
    Value lower_bound() const requires std::is_arithmetic_v<Value> { return m_value.value_or(Value{}); }

    friend bool operator==(Told const& left, Told const& right) { return left.m_value == right.m_value; }
    friend auto operator<=>(Told const& left, Told const& right) { return left.m_value <=> right.m_value; }

private:
    std::optional<Value> m_value;
};

} // namespace rmqha::base
