#include "recover/facts.hpp"

#include <algorithm>
#include <stdexcept>

namespace rmqha::recover {

bool contains(std::vector<std::string> const& names, std::string const& name)
{
    return std::ranges::find(names, name) != names.end();
}

bool Node::needs_cookie_of(Node const& peer) const
{
    bool const makes_one =
        lacks_cookie && process == runner::ProcessState::stopped && places.platform == runner::Platform::host;
    return !peer.cookie.empty() && (cookie.empty() ? makes_one : cookie != peer.cookie);
}

bool Node::is_backing_off() const
{
    return supervision && supervision->backing_off && places.platform != runner::Platform::kubernetes;
}

bool Node::uses_khepri() const
{
    auto const flag = feature_flags.find("khepri_db");
    return flag != feature_flags.end() && flag->second;
}

Node const& Facts::node(std::string const& name) const
{
    auto const found = std::ranges::find(nodes, name, &Node::name);
    if (found == nodes.end()) {
        throw std::out_of_range("no node " + name);
    }
    return *found;
}

Node& Facts::node(std::string const& name)
{
    return const_cast<Node&>(std::as_const(*this).node(name));
}

std::vector<Node const*> Facts::serving(std::string const& but) const
{
    std::vector<Node const*> found;
    for (auto const& node : nodes) {
        if (node.serves && node.name != but) {
            found.push_back(&node);
        }
    }
    return found;
}

bool Facts::is_seen_running(std::string const& name) const
{
    return std::ranges::any_of(serving(name), [&](Node const* peer) { return contains(peer->running, name); });
}

std::string Facts::missing(std::vector<std::string> const& names) const
{
    auto const found = std::ranges::find_if(
        names, [&](auto const& name) { return std::ranges::find(nodes, name, &Node::name) == nodes.end(); });
    return found == names.end() ? "" : *found;
}

} // namespace rmqha::recover
