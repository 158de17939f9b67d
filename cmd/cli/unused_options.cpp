#include "cmd/cli/unused_options.hpp"

#include "cmd/cli/tree.hpp"
#include "cmd/cli/unused_input.hpp"

#include "base/advice.hpp"
#include "config/configuration.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace rmqha::cmd {
namespace {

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
    UnusedOptions(CLI::App const& app, Behaviour const& command, Context& context)
        : m_app(app), m_command(command), m_needs(command.traits.needs), m_context(context)
    {
    }

    void check_rules(std::vector<UnusedRule> const& rules)
    {
        for (auto const& rule : rules) {
            if (auto const name = typed_name(*rule.option); m_context.is_typed(name) && rule.applies(m_context)) {
                report(name, rule.reason, m_command.safeguards.contains(rule.option));
            }
        }
    }

    void check_settings()
    {
        for (auto const& option : config::options()) {
            auto const [need, reason] = need_for(option);
            auto const flag = config::flag_name(option.name);
            if (has(m_needs, need) || !m_context.is_typed(flag) || m_app.get_option_no_throw(flag) != nullptr ||
                configures_tunnel(flag)) {
                continue;
            }
            bool const names_nodes = has(need, Need::nodes);
            if (m_app.get_option_no_throw("setting") != nullptr) { // the command saves settings
                report(flag, fmt::format("to save it, give {}=VALUE", option.name), true);
            } else {
                report(flag,
                       names_nodes && m_app.get_option_no_throw("node") != nullptr
                           ? "name a node as an argument, such as 2 or rabbit2"
                           : reason,
                       names_nodes && changes_cluster(m_command.traits.effect));
            }
        }
    }

    void check_other_shared()
    {
        if (!has(m_needs, Need::context)) {
            report("--context", "this command is not about the cluster of one context");
        }
        if (!has(m_needs, Need::nodes)) {
            report(k_wait_for_broker, base::advice("this command cannot wait; run `{}` first",
                                                   base::command("rmqha connect --wait-for-broker"))
                                          .text());
        }
        if (!has(m_needs, Need::json) && values_of("--format") != std::vector<std::string>{"table"}) {
            report("--format", "this command has only one kind of output");
        }
        if (m_command.traits.effect == Effect::reads && values_of("--end-to-end").empty()) {
            report("--yes", "this command changes nothing");
            report("--dry-run", "this command changes nothing");
        }
        if (m_context.is_typed("--connection-attempts") && has(m_needs, Need::retries) &&
            !has(m_needs, Need::streaming) && values_of("--connection-attempts").back() == "0" &&
            !m_context.configuration().deadline() && values_of(k_wait_for_broker).empty()) {
            m_context.console.warn("--connection-attempts 0 still ends at this command's default deadline; to wait "
                                   "for a broker, use --wait-for-broker DURATION");
        }
    }

private:
    std::vector<std::string> values_of(std::string const& name) const
    {
        auto const* const option = option_of(&m_app, name);
        return option == nullptr ? std::vector<std::string>{} : given_values(*option);
    }

    bool configures_tunnel(std::string const& flag) const
    {
        return (flag == "--runner-ssh-config" || flag == "--runner-context" || flag == "--runner-namespace") &&
               valid_settings(m_context) != nullptr && !m_context.configuration().text("via").empty();
    }

    void report(std::string const& option, std::string const& reason, bool is_safeguard = false)
    {
        if (is_safeguard) {
            base::fail(base::ExitCode::usage, "{} has no effect: {}", option, reason);
        }
        if (m_reported.insert(option).second) {
            warn_if_typed(m_context, option, reason);
        }
    }

    CLI::App const& m_app;
    Behaviour const& m_command;
    Need m_needs;
    Context& m_context;
    std::set<std::string> m_reported;
};

} // namespace

void check_unused_options(CLI::App& root, Behaviours const& behaviours, Context& context)
{
    auto const& app = *chosen_commands(root).back();
    if (app.get_group().empty()) { // a hidden command
        return;
    }
    UnusedOptions unused(app, behaviours.at(&app), context);
    unused.check_rules(behaviours.at(&app).unused);
    unused.check_settings();
    unused.check_other_shared();
    unused.check_rules(behaviours.at(&root).unused);
}

} // namespace rmqha::cmd
