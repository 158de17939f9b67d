#pragma once

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <optional>
#include <string>

/// Reading what `kubectl get -o json` prints.
namespace rmqha::runner {

/// The value at a JSON pointer such as "/spec/replicas"; null if there is none.
nlohmann::json const& part_at(nlohmann::json const& object, char const* path);
/// Empty if there is no text there.
std::string text_at(nlohmann::json const& object, char const* path);
/// The time since the one that stands there; nothing if none does.
std::optional<std::chrono::seconds> age_at(nlohmann::json const& object, char const* path,
                                           std::chrono::system_clock::time_point now);
int number_at(nlohmann::json const& object, char const* path, int otherwise);
/// A quantity in bytes, rounded up: "2Gi", "129e6", or "1288490188800m", as 1.2Gi is stored. Nothing if none is there.
std::optional<std::uint64_t> quantity_at(nlohmann::json const& object, char const* path);
/// The item of the list that has this name; null if there is none.
nlohmann::json const& item_named(nlohmann::json const& list, std::string const& name);
/// Of a pod or its template: the one with this name or, without a name, the one that kubectl exec takes. Null if there
/// is none.
nlohmann::json const& container_in(nlohmann::json const& pod, std::string const& name);
struct PodName {
    std::string name;
    std::string name_space;
};
/// Of the container in that pod, with $(NAME) replaced as Kubernetes does it. Empty if it is not set, or comes from a
/// Secret or ConfigMap.
std::string variable_of(nlohmann::json const& container, std::string const& wanted, PodName const& pod);
/// The name of the volume that holds `path` in the container; empty if that lies in its own file system.
std::string volume_at(nlohmann::json const& container, std::string const& path);

} // namespace rmqha::runner
