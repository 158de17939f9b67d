#include "cmd/cli/unused_options.hpp"

#include "cmd/cli/needs.hpp"
#include "cmd/cli/tree.hpp"
#include "cmd/cli/unused_input.hpp"

#include "config/configuration.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

namespace rmqha::cmd {
namespace {

/// Options that other options leave without effect. All terms of `when` must hold: an option or argument is given, from
/// any source; with "!" it is not; with "=a|b" it has one of these values.
struct UnusedRule {
    char const* commands;
    char const* options;
    char const* when;
    char const* reason;
};

constexpr auto* k_loads = "bench run|bench compare|bench stress";
constexpr auto* k_alerting = "monitor check|monitor serve|failover run";

// tests/structure/input runs each row.
constexpr auto k_unused_rules = std::to_array<UnusedRule>({
    {"publish", "--rate --window", "!--lines !--null !--ndjson !--repeat",
     "the input is a single message; for many, add --lines or --repeat"},
    {"publish", "--override",
     "!--exchange !--routing-key !--header !--content-type !--content-encoding !--transient !--priority "
     "!--correlation-id !--reply-to !--expiration !--message-id !--timestamp !--type !--user-id !--app-id",
     "nothing is given to replace the envelopes' values; add --exchange or --routing-key"},
    {"consume", "--auto-ack", "--count", "--count needs acknowledgements, so that no further message is taken"},
    {"consume", "--prefetch", "--auto-ack !--count", "the broker ignores it without acknowledgements; omit --auto-ack"},
    {"consume", "--exclusive --consumer-priority", "!queue", "an exchange is watched through a queue of its own"},
    {"queue status", "--stuck-after --message-age-max", "--wait", "--wait does not check message flow"},
    {"queue status", "--min-consumers", "!--wait=consumers", "add --wait consumers"},
    {"queue status|queue why|monitor status", "--stuck-after", "!--observe",
     "a single look cannot measure a time; add --observe with at least that duration"},
    {"queue purge", "--accept", "!--save !--where", "a plain purge has no objections; to skip its question, use --yes"},
    {"queue move", "--idle-timeout", "--to-origin !--count",
     "--to-origin takes only the messages that are there at the start; for more, run it again"},
    {"queue inspect", "--accept", "--file", "reading a file has no objections"},
    {"queue load", "--rate --window --replace-key", "--check", "--check loads nothing"},
    {"queue migrate", "--to-version", "!--plan", "it is for --plan"},
    {"queue migrate", "--delivery-limit", "--rollback", "a rollback makes classic queues, which have no such limit"},
    {"queue migrate", "--relaxed", "--rollback --in-place", "it is for the migration, not for its rollback"},
    {"queue list|queue migrate|policy list|policy lint|policy export", "--vhost", "--all-vhosts",
     "--all-vhosts includes every vhost; omit one of them"},
    {"queue list|queue migrate|policy list|policy lint|policy export|setup list", "--vhost", "--only-vhost",
     "--only-vhost names the vhosts; omit one of them"},
    {"setup plan|setup apply", "--prune", "--prune-cluster",
     "--prune-cluster deletes more, in all vhosts; omit that to prune only the files' vhosts"},
    {"setup set", "--replace", "!kind=queue|queues|exchange|exchanges",
     "it is for queues and exchanges; to remove a field, give KEY=\"\""},
    {"setup export", "--no-passwords", "--graph", "a graph has no passwords"},
    {"setup export", "--format", "--graph !file", "--graph chooses the format"},
    {"monitor status|monitor watch|monitor serve", "--end-to-end-max", "!--end-to-end", "add --end-to-end"},
    {"monitor status|monitor watch|monitor serve",
     "--queue-backlog-max --stuck-after --message-age-max --replica-lag-max --replicas --leader-skew-max",
     "--no-queues", "it is about queues; omit --no-queues"},
    {"monitor status|monitor watch|monitor serve", "--baseline", "--no-queues", "it is about queues; omit --no-queues"},
    {"monitor serve", "--top-queues", "--no-queues", "it is about queues; omit --no-queues"},
    {"monitor status|failover detect", "--explain", "--format=json|ndjson|prometheus", "it is for the table"},
    {"monitor check", "--stuck-after", "!--state-file !--observe",
     "a single run cannot measure a time; add --state-file or --observe"},
    {k_alerting, "--alertmanager-cacert --alertmanager-token-file --alert-lifetime", "!--alertmanager",
     "add --alertmanager"},
    {"monitor check|monitor serve", "--alert-per-queue", "!--alertmanager", "add --alertmanager"},
    {k_alerting, "--exec-timeout", "!--exec", "it limits the commands of --exec"},
    {"monitor record", "--interval --duration", "--count=1", "--count 1 takes a single snapshot"},
    {"failover can-stop", "--limit", "--format=json|ndjson", "JSON lists all"},
    {"failover run", "--haproxy-backend --haproxy-weights", "!--haproxy", "add --haproxy"},
    {"failover run", "--hook-timeout", "!--on-down !--on-up",
     "it limits --on-down and --on-up; for --exec, use --exec-timeout"},
    {"failover run", "--catch-up", "--no-wait-for-replicas --no-rebalance", "nothing is left to wait for"},
    {"failover recover", "--force-boot --no-rebalance", "--lost !--cluster", "with --lost it needs --cluster"},
    {"cluster secure", "--admin --monitor --dir", "--check", "--check creates no users"},
    {"cluster drain|cluster revive", "--wait", "--deadline", "--deadline takes its place"},
    {"cluster rolling-restart|cluster rolling-upgrade", "--wait --replica-lag-max --hook-timeout", "--emit",
     "the script of --emit has no such limit"},
    {"cluster form|cluster dissolve|cluster join|cluster forget|cluster rolling-*", "--format", "--emit",
     "--emit prints a script; for the steps as JSON, use --dry-run"},
    {"cluster init operator|cluster init haproxy|cluster init firewall", "--force --format", "--output=-",
     "--output - prints the file itself"},
    {"cluster down", "--context", "--all", "--all removes every local cluster; for one, omit --all"},
    {"site plan|site setup", "--queues", "--pattern", "--pattern is the same option; join the patterns with |"},
    {"site switch", "--hook-timeout", "!--hook !--fence-hook", "it limits the hooks; for the switch, use --deadline"},
    {k_loads, "--warm-up", "--count", "a run with --count measures from its start; use --duration"},
    {k_loads, "--size --rate --producer-rate --no-confirm --transient-messages --mandatory --in-turn", "--producers=0",
     "it is for producers, and there are none"},
    {k_loads, "--ack --no-ack --prefetch", "--consumers=0", "it is for consumers, and there are none"},
    {k_loads, "--prefetch", "--no-ack", "the broker ignores it without acknowledgements; omit --no-ack"},
    {k_loads, "--in-turn", "!--queues !--queue", "there is one queue; add --queues"},
    {k_loads, "--transient", "--queue", "the queue exists already; for messages, use --transient-messages"},
    {"bench compare", "--node --uri", "--contexts", "--contexts names the clusters"},
    {"bench connections", "--churn", "--hold=0s", "no connection is held"},
    {"connect", "--format", "--print", "--print chooses the output"},
    {"connect", "--strategy --connection-attempts --retry-delay", "--all", "--all tries each node once"},
    {"context import *", "--runner-kind --runner-context", "",
     "the import sets it; to choose where it looks, use --kube-context or --docker-context"},
    {"*", "--token-scope --token-audience --token-cacert", "!--token-endpoint", "add --token-endpoint"},
    {"*", "--runner-container --runner-pod", "--runner-kind=local|ssh", "it is for --runner-kind docker or kubectl"},
    {"*", "--runner-user --runner-service", "--runner-kind=docker|kubectl", "it is for hosts, not for containers"},
});

struct SharedNeed {
    Need need;
    char const* reason;
};

SharedNeed need_for(config::Option const& option)
{
    static std::map<std::string, SharedNeed> const k_by_option{
        {"node", {Need::nodes | Need::refuses_nodes, "this command does not connect to a given node"}},
        {"uri", {Need::nodes | Need::refuses_nodes, "this command does not connect to a given node"}},
        {"vhost", {Need::vhost, "this command is not about one vhost"}},
        {"strategy",
         {Need::strategy, "this command does not choose a node for AMQP; the first one that answers is asked"}},
        {"heartbeat",
         {Need::heartbeat, "this command opens no AMQP connection; for slow nodes, use --connection-timeout"}},
        {"connection_attempts",
         {Need::retries, "this command does not retry; to wait for a broker, use --wait-for-broker"}},
        {"retry_delay", {Need::retries, "this command does not retry; to wait for a broker, use --wait-for-broker"}},
        {"blocked_timeout", {Need::publishing, "it is for commands that publish; to limit this one, use --deadline"}},
        {"deadline", {Need::deadline, "this command has no time limit"}}};
    if (auto const found = k_by_option.find(option.name); found != k_by_option.end()) {
        return found->second;
    }
    return option.name.starts_with("runner.") ? SharedNeed{Need::hosts, "this command does not reach the nodes' hosts"}
                                              : SharedNeed{Need::login, "this command logs in to no broker"};
}

class UnusedOptions {
public:
    UnusedOptions(CLI::App& root, Context& context)
        : m_app(*chosen_commands(root).back()), m_command(command_name(root)), m_context(context)
    {
    }

    void check_shared(Effect effect)
    {
        auto const needs = needs_of(m_command);
        for (auto const& option : config::options()) {
            auto const [need, reason] = need_for(option);
            auto const flag = config::flag_name(option.name);
            if (!has(needs, need) && m_app.get_option_no_throw(flag) == nullptr && !configures_tunnel(flag)) {
                warn(flag, m_command == "context set" ? fmt::format("to save it, give {}=VALUE", option.name)
                           : has(need, Need::nodes) && m_app.get_option_no_throw("node") != nullptr
                               ? "name a node as an argument, such as 2 or rabbit2"
                               : reason);
            }
        }
        if (!has(needs, Need::context)) {
            warn("--context", m_command.starts_with("context ") ? "the argument NAME names the context"
                                                                : "this command is not about one cluster");
        }
        if (!has(needs, Need::nodes)) {
            warn("--wait-for-broker", "this command cannot wait; run `rmqha connect --wait-for-broker` first");
        }
        if (!has(needs, Need::json) && !holds("--format=table")) {
            warn("--format", "this command has only one kind of output");
        }
        if (effect == Effect::reads && !holds("--end-to-end")) {
            auto const* const reason = is_among(m_command, "setup plan|policy plan")
                                           ? "a plan changes nothing; to make the changes, use apply"
                                           : "this command changes nothing";
            warn("--yes", reason);
            warn("--dry-run", reason);
        }
        if (m_context.is_typed("--connection-attempts") && has(needs, Need::retries) && !has(needs, Need::streaming) &&
            holds("--connection-attempts=0") && !holds("--deadline") && !holds("--wait-for-broker")) {
            m_context.console.warn("--connection-attempts 0 still ends at this command's default deadline; to wait "
                                   "for a broker, use --wait-for-broker DURATION");
        }
    }

    void check_rules()
    {
        for (auto const& rule : k_unused_rules) {
            auto const options = CLI::detail::split(rule.options, ' ');
            if (is_among(m_command, rule.commands) &&
                std::ranges::any_of(options, [this](auto const& one) { return m_context.is_typed(one); }) &&
                std::ranges::all_of(CLI::detail::split(rule.when, ' '),
                                    [this](auto const& term) { return term.empty() || holds(term); })) {
                std::ranges::for_each(options, [&](auto const& one) { warn(one, rule.reason); });
            }
        }
    }

    void warn_of_overwritten(std::string const& option)
    {
        auto const* const way = m_command == "consume" && option == "--exchange"
                                    ? "; to watch several, use --exchanges A,B"
                                : option == "--pattern" || option == "--queues" ? "; join patterns with |"
                                                                                : "";
        m_context.console.warn(
            fmt::format("{} was given more than once, and only the last value counts{}", option, way));
    }

private:
    /// Empty if no source gives it, or a switch is off.
    std::string value_of(std::string const& name) const
    {
        auto const& shared = config::options();
        auto const setting =
            std::ranges::find(shared, name, [](auto const& one) { return config::flag_name(one.name); });
        if (setting != shared.end() && m_app.get_option_no_throw(name) == nullptr) {
            try {
                return m_context.configuration().text(setting->name);
            } catch (base::Error const&) { // the command reports it
                return {};
            }
        }
        auto const* const option = option_of(&m_app, name);
        if (option == nullptr || option->count() == 0) {
            return {};
        }
        auto const& value = option->results().back();
        return option->get_items_expected_max() == 0 && value == "false" ? "" : value.empty() ? "\"\"" : value;
    }

    bool holds(std::string const& term) const
    {
        if (term.starts_with('!')) {
            return !holds(term.substr(1));
        }
        auto const equals = term.find('=');
        auto const value = value_of(term.substr(0, equals));
        return !value.empty() && (equals == std::string::npos || is_among(value, term.substr(equals + 1)));
    }

    bool configures_tunnel(std::string const& flag) const
    {
        return m_context.is_typed(flag) && is_among(flag, "--runner-ssh-config|--runner-context|--runner-namespace") &&
               holds("--via");
    }

    void warn(std::string const& option, std::string const& reason)
    {
        if (m_warned.insert(option).second) {
            warn_if_typed(m_context, option, reason);
        }
    }

    CLI::App& m_app;
    std::string m_command;
    Context& m_context;
    std::set<std::string> m_warned;
};

} // namespace

void warn_of_unused_options(CLI::App& root, Context& context, Effect effect,
                            std::vector<std::string> const& overwritten)
{
    if (command_name(root).starts_with("__")) {
        return;
    }
    UnusedOptions unused(root, context);
    std::ranges::for_each(overwritten, [&](auto const& option) { unused.warn_of_overwritten(option); });
    unused.check_shared(effect);
    unused.check_rules();
}

} // namespace rmqha::cmd
