#pragma once

#include "base/advice.hpp"
#include "local/local.hpp"
#include "output/console.hpp"
#include "output/list.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace rmqha::cmd {

/// Shows how nodes boot: one line that is rewritten on a terminal; else a note for each node whose state changed.
class BootView {
public:
    explicit BootView(output::Console& console);
    BootView(BootView const&) = delete;
    BootView& operator=(BootView const&) = delete;
    ~BootView() { m_console.clear_progress(); }

    void show(std::vector<local::BootProgress> const& progress);
    void warn(std::string const& text);

private:
    output::Console& m_console;
    bool m_rewrites; ///< progress is shown: notes would say it twice
    std::map<std::string, local::BootState> m_shown;
};

/// The answers of `cluster up`, `status` and `list`, as text or JSON.
/// `took` is empty if it was running already.
base::Advice started_view(local::LocalCluster const& cluster, std::optional<base::Duration> took,
                          output::Format format);
/// `more`: fields that the JSON has besides.
std::string status_view(local::ClusterStatus const& status, output::Format format, output::Console const& console,
                        nlohmann::ordered_json const& more);
output::List cluster_list(std::vector<local::ClusterStatus> const& clusters);
nlohmann::ordered_json clusters_json(std::vector<local::ClusterStatus> const& clusters);

} // namespace rmqha::cmd
