#pragma once

#include <atomic>

namespace rmqha::base {

/// Where a function of a shared library is. The library is loaded when that is first asked. Thread-safe.
class DeferredAddress {
public:
    constexpr DeferredAddress(char const* library, char const* function) : m_library(library), m_function(function) {}

    /// Throws Error(unavailable) when the library cannot be loaded or lacks the function.
    void* get() const;

private:
    char const* m_library;
    char const* m_function;
    mutable std::atomic<void*> m_found{nullptr};
};

/// A function of a shared library that takes longer to load than the rest of the program, and that most commands do
/// without: loaded at the first call. Called as the function itself.
template <typename Function>
class Deferred;

template <typename Result, typename... Parameters>
class Deferred<Result(Parameters...)> : DeferredAddress {
public:
    using DeferredAddress::DeferredAddress;

    Result operator()(Parameters... parameters) const
    {
        return reinterpret_cast<Result (*)(Parameters...)>(get())(parameters...);
    }
};

/// One that takes any further arguments, as curl_easy_setopt does.
template <typename Result, typename... Parameters>
class Deferred<Result(Parameters..., ...)> : DeferredAddress {
public:
    using DeferredAddress::DeferredAddress;

    template <typename... Others>
    Result operator()(Parameters... parameters, Others... others) const
    {
        return reinterpret_cast<Result (*)(Parameters..., ...)>(get())(parameters..., others...);
    }
};

} // namespace rmqha::base
