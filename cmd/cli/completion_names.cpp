#include "cmd/cli/completion_names.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/tree.hpp"

#include "base/process.hpp"
#include "flow/answers.hpp"
#include "flow/phrases.hpp"
#include "session/management.hpp"
#include "setup/assignment.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <map>
#include <memory>

namespace rmqha::cmd {

namespace {

constexpr auto k_patience = std::chrono::seconds(1); // a person waits at the prompt

std::vector<std::string> listed_names(Context& context, std::string const& kind, std::string const& prefix)
{
    session::Management api(context, k_patience);
    if (kind != "connections") {
        return api.get(management::names_path(kind, context.settings().vhost, prefix), management::read_names, kind);
    }
    std::set<std::string> names;
    for (auto const& connection : api.get(flow::k_connections_path, flow::read_connections, kind)) {
        names.insert({flow::client_address(connection.name), connection.given_name});
    }
    return {names.begin(), names.end()};
}

/// What NAME stands for after this KIND of `setup`.
std::string names_for_kind(std::string const& word)
{
    using enum setup::Kind;
    auto const* const kind = setup::find_kind(word);
    if (kind == nullptr) {
        return "";
    }
    switch (kind->kind) {
    case user:
    case permission:
    case topic_permission:
        return "users";
    case vhost:
        return "vhosts";
    case exchange:
    case binding:
        return "exchanges";
    case queue:
        return "queues";
    case parameter:
    case global_parameter:
        break;
    }
    return kind->component.empty() ? "" : "parameters/" + std::string(kind->component);
}

base::ExitCode print_names(Context& context, std::string const& kind, std::string const& prefix)
{
    for (auto const& name : listed_names(context, kind, prefix)) {
        bool const fits = name.starts_with(prefix) && !name.empty();
        if (fits && std::none_of(name.begin(), name.end(), [](unsigned char letter) { return letter < ' '; })) {
            context.console.answer(name + "\n");
        }
    }
    return base::ExitCode::ok;
}

} // namespace

std::string kind_of_names(std::string const& command, CLI::Option const& option, std::string const& first_argument)
{
    auto const type = option.get_type_name();
    auto const key = key_of(option);
    if (type == "QUEUE" || type == "FROM" || type == "TO" ||
        key == "routing_key") { // on the default exchange, a key is a queue's name
        return "queues";
    }
    bool const any_cluster = command == "cluster.join" || command == "cluster.forget" || command == "cluster.drain" ||
                             command == "cluster.revive" || command.starts_with("cluster.rolling");
    if (type == "NODE" && (any_cluster || !command.starts_with("cluster."))) { // the others have names of their own
        return "nodes";
    }
    if (key == "name" && command.starts_with("setup.")) {
        return names_for_kind(first_argument);
    }
    if (type == "USER" || type == "CONNECTION") {
        return type == "USER" ? "users" : "connections";
    }
    if (key == "vhost" || type == "VHOST") {
        return "vhosts";
    }
    if (key == "exchange" || key == "exchanges") {
        return "exchanges";
    }
    if (key == "name" && command.starts_with("policy.")) {
        return "policies";
    }
    return "";
}

std::vector<std::string> live_names(Context& context, std::vector<std::string> const& flags, std::string const& kind,
                                    std::string const& prefix)
{
    base::Command command{.argv = {"/proc/self/exe"}, .environment = {}, .input = {}, .folder = {}};
    command.own_session = true;
    command.argv.insert(command.argv.end(), flags.begin(), flags.end());
    command.argv.insert(command.argv.end(), {k_names_helper, kind, prefix});
    try {
        auto const finished = base::run(command, context.clock.now() + k_patience, context.stop);
        auto names = CLI::detail::split(finished.output, '\n');
        std::erase(names, "");
        return names;
    } catch (base::Error const&) {
        return {}; // an error in the middle of what is typed helps nobody
    }
}

void add_names_helper(Command root)
{
    struct Options {
        std::string kind;
        std::string prefix;
    };
    auto const options = std::make_shared<Options>();
    auto const helper = root.add_command(k_names_helper, "");
    helper.app().group("");
    helper.add_text("kind", options->kind, "KIND", "").required();
    helper.add_text("prefix", options->prefix, "PREFIX", "");
    helper.set_action({Need::nothing, Effect::reads, Scope::local},
                      [options](Context& context) { return print_names(context, options->kind, options->prefix); });
}

} // namespace rmqha::cmd
