#include "logs/nodes.hpp"

#include "logs/reader.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

namespace rmqha::logs {
namespace {

std::string label_of(std::string const& path)
{
    auto const stem = std::filesystem::path(path).stem().string();
    return path == "-" ? "stdin" : stem.empty() ? path : stem;
}

/// "mq1" of "rabbit@mq1.example.com"
std::string host_of(std::string const& node)
{
    auto const host = node.substr(node.find('@') + 1);
    return host.substr(0, host.find('.'));
}

/// Without the number that docker compose puts behind: "mq1" of "mq1-1".
std::string service_of(std::string const& label)
{
    auto const last = label.find_last_not_of("0123456789");
    bool const numbered =
        last != std::string::npos && last > 0 && last + 1 < label.size() && (label[last] == '-' || label[last] == '_');
    return numbered ? label.substr(0, last) : label;
}

} // namespace

std::size_t Nodes::number_of(std::size_t log, std::size_t within, LogInput const& input, std::string const& source)
{
    auto const [place, is_new] = m_numbers.try_emplace({log, within}, m_names.size());
    if (!is_new) {
        return place->second;
    }
    auto const name = !input.node.empty() ? input.node : source.empty() ? node_of_file(input.path) : std::string();
    auto const& known = name.empty() ? m_sources : m_names;
    auto const& wanted = name.empty() ? source : name;
    auto const found = std::find(known.begin(), known.end(), wanted);
    if (!wanted.empty() && found != known.end()) {
        place->second = static_cast<std::size_t>(found - known.begin());
        return place->second;
    }
    m_names.push_back(!name.empty() ? name : !source.empty() ? source : label_of(input.path));
    m_sure.push_back(!name.empty());
    m_sources.push_back(source);
    return place->second;
}

void Nodes::learn(std::size_t number, std::string const& name)
{
    if (m_sure[number]) {
        return;
    }
    auto const known = static_cast<std::size_t>(std::find(m_names.begin(), m_names.end(), name) - m_names.begin());
    for (auto& [place, node] : m_numbers) {
        node = node == number && known < m_names.size() ? known : node;
    }
    m_names[number] = name;
    m_sure[number] = true;
}

void Nodes::guess(std::vector<Episode> const& timeline)
{
    std::set<std::string> mentioned;
    for (auto const& episode : timeline) {
        bool const of_node = traits_of(episode.kind).about == About::node;
        bool const told = std::find(m_names.begin(), m_names.end(), episode.subject) != m_names.end();
        if (of_node && !told && episode.subject.contains('@')) {
            mentioned.insert(episode.subject);
        }
    }
    for (std::size_t number = 0; number < m_names.size(); ++number) {
        for (auto const& label : {m_names[number], service_of(m_names[number])}) {
            auto const fits = [&label](std::string const& node) { return host_of(node) == host_of(label); };
            if (!m_sure[number] && std::count_if(mentioned.begin(), mentioned.end(), fits) == 1) {
                learn(number, *std::find_if(mentioned.begin(), mentioned.end(), fits));
            }
        }
    }
}

} // namespace rmqha::logs
