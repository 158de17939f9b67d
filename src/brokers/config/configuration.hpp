#pragma once

#include "base/advice.hpp"
#include "config/file.hpp"
#include "config/settings.hpp"

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::config {

/// Looks up a variable; nothing when unset or empty. base::environment, or a table in unit tests.
using Environment = std::function<std::optional<std::string>(std::string const& name)>;

/// Where configuration lies.
struct Places {
    std::vector<std::filesystem::path> files; ///< strongest first; one that does not exist says nothing
    bool required = false;                    ///< named by --config or RMQHA_CONFIG: must exist
    std::filesystem::path clusters;           ///< folder of the local clusters
};

/// `file` (--config), else RMQHA_CONFIG, else the user's file over /etc/rmqha/config.toml.
Places find_places(std::string const& file, Environment const& environment);

struct Inputs {
    Values flags;        ///< options() given as flags
    std::string context; ///< --context; empty when not given
    Environment environment;
    Places places;
    Vocabulary commands;
};

/// A value found for a command's option, and how messages call the place.
struct Found {
    std::vector<std::string> values;
    std::string place;
    SourceKind kind = SourceKind::environment;
};

/// Everything that flags, variables and files say, put together on first use. Not thread-safe.
///
/// The context in force: --context or RMQHA_CONTEXT; else `current` in the files; else the newest local cluster. Nodes
/// and context are two ways to name a cluster: the one of the stronger source silences the other, so that nodes given
/// as flags never meet a context's password unless --context asks for it. AMQP_URL counts when nothing else gives
/// nodes. A system's file that cannot be read only stops what would take localhost without it.
class Configuration {
public:
    explicit Configuration(Inputs inputs); ///< reads nothing yet

    /// Throws Error: usage or config; also when the context in force does not exist or cannot be read.
    Settings const& settings();
    /// What flags, variables and files say for an option that settings() does not have, such as runner.start; empty:
    /// nothing. Throws as settings() does.
    std::string text(std::string const& option);
    /// settings().deadline alone, for commands that do without a cluster's nodes: a context that does not exist or
    /// cannot be read says nothing. Throws Error: usage or config.
    std::optional<base::milliseconds> deadline();
    /// The same of flags and variables alone, for commands that no context is about.
    std::optional<base::milliseconds> given_deadline() const;
    /// What --context names; empty when it is not given.
    std::string const& given_context() const noexcept { return m_inputs.context; }
    /// The options() that were given as flags.
    Values const& flags() const noexcept { return m_inputs.flags; }
    /// Whether --node or --uri is given.
    bool nodes_given() const;
    /// What environment (RMQHA_QUEUE_DECLARE_TYPE) or files ([queue.declare] type, the context's before the top
    /// level's) say for an option that no flag gave. `command` is a path such as "queue.declare"; "" for the options
    /// all commands share (RMQHA_COLOR, color = "never" at top level). Throws Error(config).
    std::optional<Found> command_option(std::string const& command, std::string const& option);

    /// Every context: those of the files by name, then the local clusters, newest first; a name is listed once. A local
    /// cluster whose file cannot be read is there with its problem.
    std::vector<ContextEntry> const& contexts();
    /// The one in force; null when there is none or a context of that name does not exist.
    ContextEntry const* context();
    /// Throws Error(config) naming the nearest known context.
    ContextEntry const& context(std::string const& name);
    /// The same flags, variables and files with this context in force, whatever nodes they name.
    Configuration in_context(std::string const& name) const;
    /// The same with a context that no file of contexts has.
    Configuration in_context(ContextEntry entry) const;
    /// in_context() for a cluster besides the one in force. User, password and certificate that flags and variables give
    /// do not reach a context that has a password or certificate of its own, nor one that names another user than
    /// `login_of`, for whom they were given (empty: for nobody in particular).
    Configuration other_context(std::string const& name, std::string const& login_of);
    /// RMQHA_PASSWORD; empty when it is unset, or not meant for this cluster.
    std::string password_variable() const { return m_inputs.environment("RMQHA_PASSWORD").value_or(""); }
    /// What a command must be given to work on the same cluster and vhost as the same user, whatever is the current
    /// context then. Never a password. Throws as settings() does.
    std::vector<std::string> cluster_flags();
    /// Where nodes were given as flags: those flags without context and vhost, as a shell takes them. Else empty.
    /// A long list of several nodes is k_context_placeholder instead.
    std::string typed_nodes() noexcept;
    /// The command that saves those flags as the context of the placeholder; empty where that is not used.
    std::string context_for_placeholder() noexcept;
    /// The file that `context use` and `context set` write.
    std::filesystem::path const& own_file() const { return m_inputs.places.files.front(); }

private:
    struct Choice {
        std::string name; ///< empty: no context
        std::string place;
        SourceKind kind = SourceKind::file;
    };

    std::vector<std::string> typed_node_flags() noexcept;
    std::optional<std::string> text_of(std::filesystem::path const& path);
    std::vector<File> const& files();
    Choice const& choice();
    std::vector<Source> sources();
    base::Advice hint_for(std::string const& unknown);

    Inputs m_inputs;
    std::optional<std::vector<File>> m_files;
    std::optional<base::Error> m_unread; ///< why the system's file could not be read
    std::optional<std::vector<ContextEntry>> m_contexts;
    std::optional<Choice> m_choice;
    std::optional<Settings> m_settings;
};

} // namespace rmqha::config
