#include "runner/kubernetes_json.hpp"

#include "base/units.hpp"
#include "runner/container_tool.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>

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

std::optional<std::chrono::seconds> age_at(nlohmann::json const& object, char const* path,
                                           std::chrono::system_clock::time_point now)
{
    auto const time = base::parse_time(text_at(object, path));
    return time ? std::optional(std::chrono::floor<std::chrono::seconds>(now - *time)) : std::nullopt;
}

int number_at(nlohmann::json const& object, char const* path, int otherwise)
{
    auto const& part = part_at(object, path);
    return part.is_number_integer() ? part.get<int>() : otherwise;
}

std::optional<std::uint64_t> quantity_at(nlohmann::json const& object, char const* path)
{
    static std::map<std::string_view, double> const factors{
        {"n", 1e-9},    {"u", 1e-6},    {"m", 1e-3},    {"", 1},       {"k", 1e3},     {"M", 1e6},
        {"G", 1e9},     {"T", 1e12},    {"P", 1e15},    {"E", 1e18},   {"Ki", 0x1p10}, {"Mi", 0x1p20},
        {"Gi", 0x1p30}, {"Ti", 0x1p40}, {"Pi", 0x1p50}, {"Ei", 0x1p60}};
    auto const text = text_at(object, path);
    double number = 0;
    auto const [suffix, error] =
        std::from_chars(text.data() + (text.starts_with('+') ? 1 : 0), text.data() + text.size(), number);
    auto const factor = factors.find(suffix);
    if (error != std::errc() || factor == factors.end()) {
        return std::nullopt;
    }
    auto const bytes = std::ceil(number * factor->second);
    return bytes > 0 && bytes < 0x1p63 ? std::optional(static_cast<std::uint64_t>(bytes)) : std::nullopt;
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

std::string variable_of(nlohmann::json const& container, std::string const& wanted, PodName const& pod)
{
    std::map<std::string, std::string> known;
    for (auto const& entry : part_at(container, "/env")) {
        auto const field = text_at(entry, "/valueFrom/fieldRef/fieldPath");
        auto value = field == "metadata.name"        ? pod.name
                     : field == "metadata.namespace" ? pod.name_space
                                                     : text_at(entry, "/value");
        for (auto const& [name, text] : known) {
            auto const reference = "$(" + name + ")";
            for (auto i = value.find(reference); i != std::string::npos; i = value.find(reference, i + text.size())) {
                value.replace(i, reference.size(), text);
            }
        }
        known[text_at(entry, "/name")] = value;
    }
    return known[wanted];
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
