#include "output/json.hpp"

#include "base/json.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace rmqha::output {

std::string to_text(nlohmann::ordered_json const& value, bool pretty)
{
    // Queue names and broker messages may hold any bytes; the default handler would throw at them.
    return base::json_text(value, pretty ? 2 : -1) + "\n";
}

nlohmann::ordered_json document(nlohmann::ordered_json fields)
{
    auto whole = document();
    for (auto field = fields.begin(); field != fields.end(); ++field) {
        whole[field.key()] = std::move(*field);
    }
    return whole;
}

nlohmann::ordered_json document()
{
    return {{"schema_version", 1}};
}

ListText::ListText(std::string const& name) : m_before("{\n  \"schema_version\": 1,\n  \"" + name + "\": [") {}

std::string ListText::next(nlohmann::ordered_json const& item)
{
    std::string text = std::exchange(m_before, ",");
    m_empty = false;
    auto const lines = to_text(item); // in strings a line end is written as \n
    for (std::size_t at = 0; at < lines.size();) {
        auto const end = lines.find('\n', at);
        text += "\n    ";
        text.append(lines, at, end - at);
        at = end + 1;
    }
    return text;
}

std::string ListText::end() const
{
    return m_empty ? m_before + "]\n}\n" : "\n  ]\n}\n";
}

} // namespace rmqha::output
