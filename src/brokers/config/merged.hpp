#pragma once

#include "base/advice.hpp"

// Internal to src/config: which source has the last word.

#include "config/settings.hpp"

#include <cstddef>
#include <map>
#include <string>
#include <vector>

namespace rmqha::config {

/// The word that counts, and where it was said.
struct Value {
    std::vector<std::string> texts;
    std::string place;
    SourceKind kind = SourceKind::flag;
    std::size_t rank = 0; ///< of its source: 0 is the strongest

    std::string const& text() const { return texts.back(); } // a flag given twice: the last one counts
    /// Reads true or false; refuses anything else.
    bool toggle() const;
    /// Throws Error: config when a file said it, else usage.
    [[noreturn]] void refuse(std::string const& reason, base::Advice hint = {}) const;
};

/// All sources laid over each other, the first having the last word.
class Merged {
public:
    /// Throws Error for a URI that is none.
    explicit Merged(std::vector<Source> const& sources);

    /// Null when no source names it.
    Value const* find(std::string const& name) const;
    /// The strongest source's way to the password or token, if it was given for the user who logs in.
    Value const* password(std::string& name) const;
    /// Null also if a token is given otherwise, or the endpoint was given for another client.
    Value const* token_endpoint() const;
    /// Whether TLS is on: as said, or because an option that needs it comes from a stronger source.
    bool tls() const;
    /// What was taken another way than written.
    std::vector<std::string> const& notes() const noexcept { return m_notes; }

private:
    void add(std::string const& name, Value value);
    void add_uris(Source const& source, std::size_t rank);

    std::map<std::string, Value> m_values;
    std::vector<std::string> m_notes;
    std::vector<std::string> m_users; ///< by rank; empty when the source names none
};

/// The vhost, the user, where the password is found and TLS as flags, as far as no file says them: "--vhost", "a".
/// Never a password, nor a command that may hold one.
std::vector<std::string> given_flags(std::vector<Source> const& sources);

} // namespace rmqha::config
