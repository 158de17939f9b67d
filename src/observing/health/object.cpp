#include "health/object.hpp"

#include "base/utf8.hpp"

#include <fmt/format.h>

#include <optional>
#include <string_view>
#include <utility>

namespace rmqha::health {

Object Object::described_as(std::string text)
{
    Object object;
    object.m_text = std::move(text);
    return object;
}

Object Object::of_node(std::string label)
{
    auto object = described_as(label);
    object.m_node = std::move(label);
    return object;
}

Object Object::of_vhost(std::string vhost, std::string node)
{
    auto object = described_as(fmt::format(R"(vhost "{}" on {})", vhost, node));
    object.m_vhost = std::move(vhost);
    object.m_node = std::move(node);
    return object;
}

Object Object::of_queue(std::string vhost, std::string name)
{
    auto object = described_as(fmt::format(R"(queue "{}" in vhost "{}")", name, vhost));
    object.m_vhost = std::move(vhost);
    object.m_queue = std::move(name);
    return object;
}

Object Object::from_stored_text(std::string const& text)
{
    auto const halves = [&](std::string_view before, std::string_view between, std::string_view after) {
        std::optional<std::pair<std::string, std::string>> parts;
        if (text.size() >= before.size() + after.size() && text.starts_with(before) && text.ends_with(after)) {
            auto const inner = text.substr(before.size(), text.size() - before.size() - after.size());
            if (auto const middle = inner.rfind(between); middle != std::string::npos) { // names may have quotes, too
                parts.emplace(inner.substr(0, middle), inner.substr(middle + between.size()));
            }
        }
        return parts;
    };
    if (auto const parts = halves("queue \"", "\" in vhost \"", "\"")) {
        return of_queue(parts->second, parts->first);
    }
    if (auto const parts = halves("vhost \"", "\" on ", "")) {
        return of_vhost(parts->first, parts->second);
    }
    bool const is_node =
        text.find_first_of("@:") != std::string::npos && text.find_first_of(" ,\"") == std::string::npos;
    return is_node ? of_node(text) : described_as(text);
}

Object Object::as_stored() const
{
    auto object = *this;
    for (auto* const part : {&object.m_text, &object.m_vhost, &object.m_queue, &object.m_node}) {
        *part = base::valid_utf8(*part);
    }
    return object;
}

} // namespace rmqha::health
