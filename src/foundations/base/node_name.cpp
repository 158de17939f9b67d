#include "base/node_name.hpp"

#include "base/spelling.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace rmqha::base {
namespace {

/// What else a node called "rabbit@a", "a:5672" or "[::1]:5672" may be called: "rabbit" and "a", "a", "[::1]" and
/// "::1". Of "rabbit@mq-0.mq-nodes" also "mq-0", which is the name of its pod.
std::set<std::string> short_names(std::string const& label)
{
    std::set<std::string> names;
    if (auto const at = label.find('@'); at != std::string::npos) {
        auto const host = label.substr(at + 1);
        bool const is_address = host.find_first_not_of("0123456789.") == std::string::npos;
        return {label.substr(0, at), host, is_address ? host : host.substr(0, host.find('.'))};
    }
    if (!label.empty()) {
        auto const host = label.substr(0, label.rfind(':'));
        names.insert(host);
        if (host.size() > 2 && host.front() == '[') {
            names.insert(host.substr(1, host.size() - 2));
        }
    }
    return names;
}

} // namespace

bool may_mean(std::string const& word, std::string const& label)
{
    return word == label || short_names(label).contains(word);
}

std::optional<std::size_t> resolve_node(std::vector<NodeIdentity> const& nodes, std::string const& word,
                                        ResolveOptions const& options)
{
    std::vector<std::string> labels;
    std::vector<std::string> spellings; // that would have been understood
    std::vector<std::string> candidates;
    std::optional<std::size_t> found;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        auto const& [name, address, number] = nodes[i];
        if (!word.empty() && (word == name || word == address || (number > 0 && word == std::to_string(number)))) {
            return i;
        }
        auto const& label = name.empty() ? address : name;
        labels.push_back(label);
        spellings.push_back(label);
        if (options.exact) {
            continue;
        }
        auto forms = short_names(name);
        forms.merge(short_names(address));
        spellings.insert(spellings.end(), forms.begin(), forms.end());
        if (forms.contains(word) && std::ranges::count(candidates, label) == 0) { // two addresses may lead to one node
            candidates.push_back(label);
            found = i;
        }
    }
    if (candidates.size() > 1) {
        throw Error(options.code, fmt::format("\"{}\" is ambiguous: {}", word, fmt::join(candidates, ", ")),
                    "Give the full name.");
    }
    if (!found && !options.allow_unknown) {
        throw Error(
            options.code, fmt::format("no such node: \"{}\"", word),
            fmt::format("The nodes of this cluster are {}.{}", fmt::join(labels, ", "), did_you_mean(word, spellings)));
    }
    return found;
}

} // namespace rmqha::base
