#pragma once

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

namespace rmqha::policy {

/// Reads the members of one entry of a file, each once; says which it did not know. The entry must outlive it.
class Members {
public:
    /// `place` is what messages begin with. Throws Error(data), as all of these do, when it is not an object.
    Members(nlohmann::json const& object, std::string place);

    /// Null when there is none, or it is null.
    nlohmann::json const* find(std::string const& name);
    std::optional<std::string> text(std::string const& name);
    std::string required(std::string const& name);

    /// "unknown member "nmae"" for one that nobody has looked for.
    void refuse_others() const;
    /// Their names.
    std::vector<std::string> others() const;

    std::string const& place() const noexcept { return m_place; }

private:
    nlohmann::json const& m_object;
    std::string m_place;
    std::vector<std::string> m_known;
};

} // namespace rmqha::policy
