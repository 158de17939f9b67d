#pragma once

#include "logs/timeline.hpp"

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::logs {

struct LogInput;

/// Names for the nodes whose lines logs have, and a number for each. A log's file name tells whose it is, or the banner
/// in it; else a node is called like its host, pod or service, or like the file, until others name it. Not thread-safe.
class Nodes {
public:
    /// Of those whose lines have the number `within` in a log. Several logs of one node share it. `source`: the host,
    /// pod or service; empty: not told.
    std::size_t number_of(std::size_t log, std::size_t within, LogInput const& input, std::string const& source);
    /// The node calls itself so. From then on its lines are those of the node that is known by that name.
    void learn(std::size_t number, std::string const& name);
    /// At the end: of those that did not tell their names, the ones by which others mention them, "rabbit@mq1" of
    /// "mq1".
    void guess(std::vector<Episode> const& timeline);

    std::vector<std::string> const& names() const noexcept { return m_names; }

private:
    std::map<std::pair<std::size_t, std::size_t>, std::size_t> m_numbers;
    std::vector<std::string> m_names;
    std::vector<bool> m_sure;
    std::vector<std::string> m_sources;
};

} // namespace rmqha::logs
