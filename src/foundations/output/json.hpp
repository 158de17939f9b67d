#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace rmqha::output {

/// JSON text with a final newline; `pretty` indents by 2, else one line. Invalid UTF-8 is replaced, never thrown at.
std::string to_text(nlohmann::ordered_json const& value, bool pretty = true);

/// What a command answers in JSON: "schema_version", then the members of `fields`, which must be an object.
nlohmann::ordered_json document(nlohmann::ordered_json fields);
nlohmann::ordered_json document();

/// to_text() of {"schema_version": 1, "NAME": [...]} in pieces, so that a long list is never held as one document.
class ListText {
public:
    explicit ListText(std::string const& name); ///< one that needs no escapes

    /// What comes with the next item: all text since the last call.
    std::string next(nlohmann::ordered_json const& item);
    /// What comes behind the last one.
    std::string end() const;

private:
    std::string m_before; ///< the text between the last item, if there was one, and the next
    bool m_empty = true;
};

} // namespace rmqha::output
