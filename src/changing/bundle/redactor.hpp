#pragma once

#include "base/secrets.hpp"

#include <set>
#include <string>

namespace rmqha::bundle {

/// Takes the secrets out of what goes into a bundle. It remembers those that it is sure of, so give it definitions and
/// settings before the texts that may quote them. Pure but for that.
class Redactor {
public:
    void add_secret(std::string const& secret, base::Secrecy secrecy = base::Secrecy::certain);

    void redact(nlohmann::json& definitions);
    /// The value of a setting as it may be shown.
    std::string setting(std::string const& key, std::string const& value);
    enum class Text { own, log };
    /// Without the known secrets and those in URLs. A log also loses what follows a name such as "password:", and
    /// binary data.
    std::string text(std::string const& text, Text kind = Text::own) const;

private:
    std::string masked(std::string const& value, base::Secrecy by_name);

    std::set<std::string> m_secrets;
};

} // namespace rmqha::bundle
