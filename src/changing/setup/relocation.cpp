#include "setup/relocation.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/json.hpp"
#include "flow/links.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::setup {
namespace {

/// Returns whether the URI, or each of a list, names `source` and no host.
bool relocate_uris(nlohmann::json& uris, std::string const& source, std::string const& target)
{
    if (uris.is_array()) {
        return std::ranges::all_of(uris, [&](nlohmann::json& one) { return relocate_uris(one, source, target); });
    }
    if (!uris.is_string() || flow::local_vhost({{"uri", uris}}, "uri", {}) != source) {
        return false;
    }
    auto const uri = uris.get<std::string>();
    auto const query = std::min(uri.find('?'), uri.size());
    uris = fmt::format("{}/{}{}", uri.substr(0, std::min(uri.find('/', uri.find("://") + 3), query)),
                       base::percent_encoded(target), uri.substr(query));
    return true;
}

/// Returns whether the parameter can come along.
bool relocate_parameter(Object& parameter, std::string const& target)
{
    auto const& component = parameter.id.names.front();
    if (component != "shovel") {
        return !component.starts_with("federation-upstream");
    }
    auto value = base::required_json<nlohmann::json>(field_of(parameter, "value"));
    bool const is_inside = value.is_object() && relocate_uris(value["src-uri"], parameter.id.vhost, target) &&
                           relocate_uris(value["dest-uri"], parameter.id.vhost, target);
    parameter.fields["value"] = canonical(value);
    return is_inside;
}

} // namespace

std::set<std::string> named_vhosts(Setup const& files)
{
    auto vhosts = files.vhosts;
    for (auto const& wanted : files.objects) {
        vhosts.insert(wanted.object.id.vhost);
    }
    for (auto const& wanted : files.policies) {
        vhosts.insert(wanted.vhosts.value_or(wanted.policy.vhost));
    }
    vhosts.erase("");
    return vhosts;
}

std::vector<Identity> relocate(Setup& files, std::string const& target)
{
    auto sources = named_vhosts(files);
    sources.erase(target);
    bool const has_pattern =
        std::ranges::any_of(files.objects, [](auto const& one) { return one.vhosts.has_value(); }) ||
        std::ranges::any_of(files.policies, [](auto const& one) { return one.vhosts.has_value(); });
    if (sources.size() > 1 || has_pattern) {
        throw base::Error(base::ExitCode::data, "--to-vhost: the files are about several vhosts",
                          "Export one with: " + base::command("rmqha setup export FILE --only-vhost VHOST"));
    }
    std::vector<Identity> left_out;
    std::vector<Wanted> kept;
    for (auto& wanted : files.objects) {
        auto& object = wanted.object;
        if (object.id.kind == Kind::parameter && object.id.vhost != target && !relocate_parameter(object, target)) {
            left_out.push_back(object.id);
            continue;
        }
        object.id.vhost = object.id.vhost.empty() ? "" : target;
        kept.push_back(std::move(wanted));
    }
    files.objects = std::move(kept);
    for (auto& wanted : files.policies) {
        wanted.policy.vhost = target;
    }
    for (auto id : std::exchange(files.untyped, {})) {
        id.vhost = target;
        files.untyped.insert(std::move(id));
    }
    files.vhosts = files.vhosts.empty() ? files.vhosts : std::set{target};
    files.kinds.erase(Kind::vhost); // so that nothing prunes the original
    if (!left_out.empty()) {
        files.kinds.erase(Kind::parameter); // nor what was set up in their place
    }
    return left_out;
}

} // namespace rmqha::setup
