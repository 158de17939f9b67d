#include "policy/members.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::policy {

using base::ExitCode;

Members::Members(nlohmann::json const& object, std::string place) : m_object(object), m_place(std::move(place))
{
    if (!object.is_object()) {
        base::fail(ExitCode::data, "{}: not an object", m_place);
    }
}

nlohmann::json const* Members::find(std::string const& name)
{
    m_known.push_back(name);
    auto const found = m_object.find(name);
    return found == m_object.end() || found->is_null() ? nullptr : &*found;
}

std::optional<std::string> Members::text(std::string const& name)
{
    auto const* const value = find(name);
    if (value != nullptr && !value->is_string()) {
        base::fail(ExitCode::data, "{}: {}: not a string", m_place, name);
    }
    return value == nullptr ? std::nullopt : std::optional(value->get<std::string>());
}

std::string Members::required(std::string const& name)
{
    auto value = text(name);
    if (!value) {
        base::fail(ExitCode::data, "{}: {}: missing", m_place, name);
    }
    return *value;
}

std::vector<std::string> Members::others() const
{
    std::vector<std::string> names;
    for (auto const& [name, value] : m_object.items()) {
        if (!std::ranges::contains(m_known, name)) {
            names.push_back(name);
        }
    }
    return names;
}

void Members::refuse_others() const
{
    if (auto const names = others(); !names.empty()) {
        auto const guess = base::did_you_mean(names.front(), m_known);
        bool const may_be_misplaced = guess.empty() && m_object.at(names.front()).is_array();
        throw base::Error(ExitCode::data, fmt::format("{}: unknown member \"{}\"", m_place, names.front()),
                          fmt::format("It has: {}.{}", fmt::join(m_known, ", "),
                                      may_be_misplaced
                                          ? " In TOML, the file's own lists must come before its first [[header]]."
                                          : guess));
    }
}

} // namespace rmqha::policy
