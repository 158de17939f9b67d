#pragma once

#include <nlohmann/json_fwd.hpp>

#include <set>
#include <string>

namespace rmqha::bundle {

/// Takes passwords, hashes, tokens, cookies and keys out of what goes into a bundle. It remembers those that it has
/// found, so give it definitions and settings before the texts that may quote them. Pure but for that.
class Redactor {
public:
    void add_secret(std::string const& secret);

    void redact(nlohmann::json& definitions);
    /// The value of a setting as it may be shown.
    std::string setting(std::string const& key, std::string const& value);
    enum class Text { own, log };
    /// Without the known secrets and the passwords in URIs; a log also without what follows a word such as "password:".
    std::string text(std::string const& text, Text kind = Text::own) const;

private:
    void redact(nlohmann::json& value, bool is_secret);
    std::string without_passwords(std::string const& uri);

    std::set<std::string> m_secrets;
};

} // namespace rmqha::bundle
