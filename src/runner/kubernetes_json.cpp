#include "runner/kubernetes_json.hpp"

#include "runner/container_tool.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::runner {

nlohmann::json const& part_at(nlohmann::json const& object, char const* path)
{
    static nlohmann::json const k_none;
    nlohmann::json::json_pointer const pointer(path);
    return object.contains(pointer) ? object.at(pointer) : k_none;
}

std::string text_at(nlohmann::json const& object, char const* path)
{
    auto const& part = part_at(object, path);
    return part.is_string() ? part.get<std::string>() : "";
}

nlohmann::json const& item_named(nlohmann::json const& list, std::string const& name)
{
    static nlohmann::json const k_none;
    auto const found = std::ranges::find_if(list, [&](auto const& item) { return text_at(item, "/name") == name; });
    return found == list.end() ? k_none : *found;
}

nlohmann::json const& container_in(nlohmann::json const& pod, std::string const& name)
{
    auto const annotated = text_at(pod, "/metadata/annotations/kubectl.kubernetes.io~1default-container");
    return item_named(part_at(pod, "/spec/containers"), !name.empty()        ? name
                                                        : !annotated.empty() ? annotated
                                                                             : text_at(pod, "/spec/containers/0/name"));
}

std::string volume_at(nlohmann::json const& container, std::string const& path)
{
    std::string name;
    std::size_t longest = 0;
    for (auto const& mount : part_at(container, "/volumeMounts")) {
        auto const directory = text_at(mount, "/mountPath");
        if (directory.size() > longest && is_within(path, directory)) {
            longest = directory.size();
            name = text_at(mount, "/name");
        }
    }
    return name;
}

} // namespace rmqha::runner
