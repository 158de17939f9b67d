#pragma once

namespace rmqha::output {

/// What an optional or base::Told holds, as JSON; null when it holds nothing. `Json` is one of nlohmann's types.
template <typename Json, typename Maybe>
Json or_null(Maybe const& value)
{
    return value ? Json(*value) : Json(nullptr);
}

} // namespace rmqha::output
