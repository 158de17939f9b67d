#include "health/named_node.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

namespace rmqha::health {
namespace {

/// What else a node called "rabbit@a", "a:5672" or "[::1]:5672" may be called: "rabbit" and "a", "a", "[::1]" and
/// "::1".
std::set<std::string> short_names(std::string const& label)
{
    std::set<std::string> names;
    if (auto const at = label.find('@'); at != std::string::npos) {
        return {label.substr(0, at), label.substr(at + 1)};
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

std::set<std::string> short_names(Node const& node)
{
    auto names = short_names(node.name);
    names.merge(short_names(node.address));
    return names;
}

} // namespace

bool may_mean(std::string const& word, std::string const& label)
{
    return word == label || short_names(label).contains(word);
}

Node const& named_node(Snapshot const& snapshot, std::string const& word)
{
    std::vector<std::string> labels;
    std::vector<std::string> words; // that would have been understood
    std::vector<Node const*> meant;
    for (Node const& node : snapshot.nodes) {
        if (!word.empty() && (node.name == word || node.address == word)) {
            return node;
        }
        labels.push_back(node.label());
        auto const names = short_names(node);
        words.push_back(node.label());
        words.insert(words.end(), names.begin(), names.end());
        // Two addresses may lead to one node.
        bool const known =
            std::ranges::any_of(meant, [&](Node const* other) { return other->label() == node.label(); });
        if (names.contains(word) && !known) {
            meant.push_back(&node);
        }
    }
    if (meant.size() == 1) {
        return *meant.front();
    }
    if (meant.size() > 1) {
        std::vector<std::string> these;
        std::ranges::transform(meant, std::back_inserter(these), [](Node const* node) { return node->label(); });
        throw base::Error(base::ExitCode::data, fmt::format("\"{}\" is ambiguous: {}", word, fmt::join(these, ", ")),
                          "Give the full name.");
    }
    throw base::Error(
        base::ExitCode::data, fmt::format("no such node: \"{}\"", word),
        fmt::format("The nodes of this cluster are {}.{}", fmt::join(labels, ", "), base::did_you_mean(word, words)));
}

} // namespace rmqha::health
