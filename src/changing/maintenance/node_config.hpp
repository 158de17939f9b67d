#pragma once

#include "base/told.hpp"
#include "management/answer.hpp"
#include "runner/runner.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

/// The files that a node reads when it boots. Settings hold secrets: never print a value that a rule does not name.
namespace rmqha::maintenance {

/// A line of rabbitmq.conf.
struct Setting {
    std::string file;
    std::string key;
    std::string value; ///< as written, with quotes and a comment
};

/// A definitions file that is imported at every boot.
struct BootDefinitions {
    std::string file;
    std::vector<management::Policy> policies;
    std::vector<management::PolicyQueue> queues;
};

/// Something that the node reads at boot, and rmqha cannot check.
struct UncheckedFile {
    std::string file; ///< a path or a URL
    std::string reason;
};

/// What a node finds at a path that a setting names.
enum class FileContent { unreadable, other, pem };

struct NodeConfig {
    std::string node;
    std::vector<Setting> settings{};
    base::Told<std::vector<std::string>> plugins{}; ///< explicitly enabled
    std::vector<BootDefinitions> definitions{};
    std::vector<UncheckedFile> unchecked{};
    std::map<std::string, FileContent> named_files{}; ///< by the key of the setting; missing: not checked

    /// The value that counts, without quotes and comment; empty when the key is not set.
    std::string value_of(std::string_view key) const;
};

/// All that the text of a rabbitmq.conf sets, in its order. Pure.
std::vector<Setting> settings_in(std::string const& file, std::string_view conf);

/// Of a rabbitmq.conf that the user gives in place of the nodes' own. The files that it names are not at hand. Pure.
NodeConfig config_in(std::string const& file, std::string_view conf);

/// Adds the text of a definitions file, or the reason why it cannot be checked. Pure.
void add_boot_definitions(NodeConfig& config, std::string const& file, std::string const& text);

/// For a node that cannot be asked: its rabbitmq.conf and the files beside it. Throws as a Runner does.
NodeConfig read_config_files(runner::Runner& runner, std::string const& node, base::TimePoint deadline,
                             base::Stop const& stop);

/// Has each node read its files as they are now, which is what its next boot will find. Throws Interrupted.
management::Answer<std::vector<NodeConfig>> read_node_configs(runner::Runner& runner,
                                                              std::vector<std::string> const& nodes,
                                                              base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::maintenance
