#include "cmd/cli/habits.hpp"

#include "cmd/cli/tree.hpp"

#include "policy/key.hpp"
#include "setup/assignment.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

namespace rmqha::cmd {
namespace {

using Words = std::vector<std::string>;

/// `typed` has alternatives between bars. The words of each may come in any order, in the plural, or joined by
/// underscores. Capitals stand for the words in k_verbs, and KIND for a kind of `setup`.
struct Habit {
    char const* typed;
    char const* ours;
    bool is_synonym = false; ///< it takes the same arguments and cannot do harm, so it is run
};

constexpr std::array<std::pair<std::string_view, char const*>, 4> k_verbs{
    {{"LIST", "list|ls|get"},
     {"SHOW", "show|describe|view|info|get"},
     {"CREATE", "create|add|declare|new|set|update|edit"},
     {"DELETE", "delete|rm|remove|del|clear"}}};

// Of those that match the most words, the first one counts.
constexpr std::array k_command_habits{
    Habit{"LIST queue", "queue list", true},
    Habit{"SHOW queue", "queue status", true},
    Habit{"queue create|queue add|queue new|queue declare", "queue declare", true},
    Habit{"purge queue|queue empty|queue clear|queue flush|queue truncate", "queue purge QUEUE"},
    Habit{"DELETE queue", "queue delete QUEUE"},
    Habit{"DELETE queue message", "queue purge QUEUE --where CONDITION"},
    Habit{"DELETE queue consumer", "client close --queue QUEUE"},
    Habit{"queue set|queue update|queue edit", "policy set NAME PATTERN KEY=VALUE..."},
    Habit{"bind|queue bind|exchange bind", "setup set binding EXCHANGE destination=QUEUE routing_key=KEY"},
    Habit{"DELETE binding|DELETE queue binding|DELETE exchange binding|unbind|queue unbind|exchange unbind",
          "setup delete binding EXCHANGE destination=QUEUE routing_key=KEY"},
    Habit{"queue binding|queue consumer|queue argument|quorum status|stream status", "queue status QUEUE"},
    Habit{"grow|shrink|add member|delete member|add replica|queue grow|DELETE queue member|DELETE queue replica",
          "queue repair QUEUE"},
    Habit{"queue requeue|requeue|redrive|replay|queue replay|dlq", "queue retry QUEUE"},
    Habit{"queue export|queue backup|queue save", "queue dump QUEUE --output FILE"},
    Habit{"queue import|queue restore", "queue load FILE"},
    Habit{"publish message|queue publish|send|pub", "publish --exchange NAME --routing-key KEY BODY"},
    Habit{"LIST message|SHOW message|peek|queue peek|browse|queue browse|queue message", "consume QUEUE --peek"},
    Habit{"sub|subscribe|receive|queue consume", "consume QUEUE"},
    Habit{"tap|trace|tail|trace on|exchange tap|exchange watch", "consume --exchange NAME"},
    Habit{"route|exchange route|exchange test", "publish --dry-run --exchange NAME --routing-key KEY"},
    Habit{"LIST client|LIST connection|SHOW connection|SHOW client|LIST channel|client channel", "client list", true},
    Habit{"LIST consumer|client consumer", "client list --consumers"},
    Habit{"wait|await startup|await online node", "connect --wait-for-broker DURATION"},
    Habit{"queue wait|queue drain", "queue status QUEUE --wait empty"},
    Habit{"graph|draw|topology|SHOW topology", "setup export --graph dot"},
    Habit{"patch policy|policy update-definition|policy delete-definition-key",
          "policy set NAME --add KEY=VALUE --drop KEY"},
    Habit{"close connection|DELETE connection|DELETE client|kill connection|kill client", "client close CONNECTION"},
    Habit{"close all user connection|close user connection|close all connection", "client close --of-user USER"},
    Habit{"LIST policy|LIST operator policy", "policy list", true},
    Habit{"SHOW policy", "policy show", true},
    Habit{"CREATE policy", "policy set NAME PATTERN KEY=VALUE..."},
    Habit{"DELETE policy|DELETE queue policy", "policy delete NAME"},
    Habit{"CREATE operator policy", "policy set --operator NAME PATTERN KEY=VALUE..."},
    Habit{"DELETE operator policy", "policy delete --operator NAME"},
    Habit{"add user|create user|declare user|change password|user passwd|user password|passwd",
          "setup set user NAME password_file=FILE"},
    Habit{"CREATE user limit|user limit|user set-limit|DELETE user limit",
          "setup set user NAME max-connections=N max-channels=N"},
    Habit{"LIST user limit", "setup list users"},
    Habit{"revoke|user revoke|revoke permission|DELETE user permission|DELETE vhost permission",
          "setup delete permission USER"},
    Habit{"CREATE user tag|user tag|user set-tag|DELETE user tag", "setup set user NAME tags=TAG"},
    Habit{"CREATE permission|grant|user grant|grant permission",
          "setup set permission USER configure=PATTERN write=PATTERN read=PATTERN"},
    Habit{"LIST user permission|user permission", "setup list permissions USER"},
    Habit{"CREATE topic permission", "setup set topic-permission USER exchange=NAME write=PATTERN read=PATTERN"},
    Habit{"CREATE vhost limit", "setup set limits VHOST max-connections=N"},
    Habit{"DELETE vhost limit", "setup delete limits VHOST"},
    Habit{"DELETE user password|clear password", "setup set user NAME password_hash="},
    Habit{"LIST vhost limit", "setup list limits"},
    Habit{"CREATE binding", "setup set binding EXCHANGE destination=QUEUE routing_key=KEY"},
    Habit{"shovel status|shovel list all", "setup list shovels"},
    Habit{"federation status|LIST link|federation list all link", "setup list links"},
    Habit{"shovel declare amqp091", "setup set shovel NAME KEY=VALUE..."},
    Habit{"CREATE federation|federation declare upstream", "setup set upstream NAME uri=URI"},
    Habit{"restart shovel", "setup restart shovel NAME"},
    Habit{"restart federation link", "setup restart upstream NAME"},
    Habit{"LIST KIND|SHOW KIND", "setup list KIND", true},
    Habit{"CREATE KIND", "setup set KIND NAME KEY=VALUE..."},
    Habit{"DELETE KIND", "setup delete KIND NAME"},
    Habit{"setup LIST|setup SHOW", "setup list", true},
    Habit{"setup CREATE", "setup set KIND NAME KEY=VALUE..."},
    Habit{"setup DELETE", "setup delete KIND NAME"},
    Habit{"export definition", "setup export FILE"},
    Habit{"import definition|import|setup import", "setup apply FILE"},
    Habit{"cluster status|SHOW overview|overview|alarm|LIST alarm|LIST node|SHOW node|node status", "monitor status"},
    Habit{"health|health check|ping|check running|check local alarm|node health check|aliveness", "monitor check"},
    Habit{"memory|memory breakdown|show memory breakdown in byte|top node|node memory", "monitor usage"},
    Habit{"top|dashboard", "monitor watch"},
    Habit{"queue watch|queue top|queue rate|queue stat", "queue list --columns name,messages,publish-rate,ack-rate"},
    Habit{"metric|exporter", "monitor serve"},
    Habit{"report", "monitor bundle"},
    Habit{"log|log tail|event|LIST event|node log", "failover diagnose"},
    Habit{"SHOW cluster|cluster node|cluster member", "cluster status"},
    Habit{"feature-flag|feature flag|LIST feature flag|LIST feature-flag|flag", "cluster status --feature-flags"},
    Habit{"enable feature flag|enable feature-flag", "cluster enable-flags"},
    Habit{"node drain|cordon|node cordon|maintenance", "cluster drain NODE"},
    Habit{"node revive|uncordon|node uncordon", "cluster revive NODE"},
    Habit{"node restart|rollout restart", "cluster rolling-restart --only NODE"},
    Habit{"join cluster|CREATE node|node join", "cluster join NODE --to NODE"},
    Habit{"forget cluster node|DELETE node|node forget", "cluster forget NODE"},
    Habit{"node stop|check if node is quorum critical", "failover can-stop NODE"},
    Habit{"upgrade|cluster upgrade", "cluster upgrade-check"},
    Habit{"cluster ls", "cluster list", true},
    Habit{"authenticate user|auth|auth test|whoami", "connect --user NAME"},
    Habit{"LIST context|config get-context", "context list", true},
    Habit{"SHOW context|config view|context current|config current-context", "context show", true},
    Habit{"DELETE context|config delete-context", "context delete NAME"},
    Habit{"config use-context|context switch", "context use NAME"},
    Habit{"CREATE context|config set-context|login|auth login",
          "context set NAME node=HOST user=NAME password_file=FILE"},
    Habit{"perf|perftest|perf-test|benchmark", "bench run"},
    Habit{"version", "--version", true},
};

/// The first one counts whose `ours` is an option of the command.
constexpr std::array k_option_habits{
    Habit{"--sort-by|--order-by", "--sort", true},
    Habit{"-A|--all-namespaces", "--all-vhosts", true},
    Habit{"--ignore|--skip|--exclude|--mute", "--silence", true},
    Habit{"--username", "--user", true},
    Habit{"--ssl|--use-tls", "--tls", true},
    Habit{"--dryrun", "--dry-run", true},
    Habit{"--no-header|--no-table-headers|--noheadings", "--no-headers", true},
    Habit{"--idempotently|--ignore-not-found|--missing-ok", "--if-exists", true},
    Habit{"--all", "--all-vhosts"},
    Habit{"--fields|--show|--wide", "--columns"},
    Habit{"-n|--limit|--max", "--count"},
    Habit{"--no-ack|--requeue|--ack-mode|--browse", "--peek"},
    Habit{"--routing-key|-r", "--binding-key"},
    Habit{"--queue", "--routing-key"},
    Habit{"--dlx", "--dead-letter-exchange"},
    Habit{"--ttl", "--message-ttl"},
    Habit{"--args|--arguments", "--argument"},
    Habit{"--quorum|--classic|--queue-type", "--type"},
    Habit{"--quorum|--type", "--in-place"},
    Habit{"--file", "--output"},
    Habit{"--regex|--match|--filter", "--pattern"},
    Habit{"--filter|--match", "--where"},
    Habit{"-o|--output|--formatter|--yaml|--jq", "--format"},
    Habit{"-H|--host|--port|-P|-n|--server", "--node"},
    Habit{"-V|--namespace|--virtual-host", "--vhost"},
    Habit{"-u", "--user"},
    Habit{"-f|--force|--confirm|--non-interactive", "--yes"},
    Habit{"-t|--timeout", "--deadline"},
    Habit{"--wait|--await|--retry|--retries|--wait-for", "--wait-for-broker"},
    Habit{"--idle|--idle-time", "--idle-for", true},
    Habit{"--patch|--merge", "--add"},
    Habit{"--unset|--remove|--delete-key", "--drop"},
    Habit{"--password-stdin", "--password-file"},
};

bool is_one_of(std::string const& word, char const* alternatives)
{
    return std::ranges::count(CLI::detail::split(alternatives, '|'), word) > 0;
}

bool is_form_of(std::string const& typed, std::string const& base_form)
{
    if (base_form == "KIND") {
        return setup::find_kind(typed) != nullptr;
    }
    auto const* const verb = std::ranges::find(k_verbs, base_form, [](auto const& one) { return one.first; });
    return verb != k_verbs.end()
               ? is_one_of(typed, verb->second)
               : typed == base_form || typed == base_form + "s" || (base_form == "policy" && typed == "policies");
}

bool is_phrase(Words typed, std::string const& phrase)
{
    for (auto const& word : CLI::detail::split(phrase, ' ')) {
        auto const found = std::ranges::find_if(typed, [&](auto const& one) { return is_form_of(one, word); });
        if (found == typed.end()) {
            return false;
        }
        typed.erase(found);
    }
    return typed.empty();
}

/// With the kind that was typed in place of KIND.
std::string ours_of(Habit const& habit, Words const& typed)
{
    std::string ours = habit.ours;
    for (auto const& word : typed) {
        auto const* const kind = setup::find_kind(word);
        if (auto const at = ours.find("KIND"); kind != nullptr && at != std::string::npos) {
            ours.replace(at, 4, fmt::format("{}{}", kind->word, habit.is_synonym ? "s" : ""));
        }
    }
    return ours;
}

struct HabitMatch {
    std::string ours;
    std::size_t words = 0; ///< how many it stands for
    bool is_synonym = false;
};

std::optional<HabitMatch> longest_match(std::span<std::string const> words)
{
    std::optional<HabitMatch> match;
    Words typed;
    for (std::size_t count = 1; count <= std::min<std::size_t>(words.size(), 3); ++count) {
        std::ranges::copy(CLI::detail::split(words[count - 1], '_'), std::back_inserter(typed));
        auto const* const habit = std::ranges::find_if(k_command_habits, [&](Habit const& one) {
            return std::ranges::any_of(CLI::detail::split(one.typed, '|'),
                                       [&](auto const& phrase) { return is_phrase(typed, phrase); });
        });
        if (habit != k_command_habits.end()) {
            // rabbitmqctl and rabbitmqadmin take other arguments: columns, or name=NAME.
            bool const same_arguments =
                (typed.size() == count && !is_one_of(words[0], "list|declare|create|add|new")) || count == words.size();
            match = {ours_of(*habit, typed), count, habit->is_synonym && same_arguments};
        }
    }
    return match;
}

Habit const* option_habit(CLI::App const& command, std::string const& name)
{
    auto const* const habit = std::ranges::find_if(k_option_habits, [&](Habit const& one) {
        return is_one_of(name, one.typed) && option_of(&command, one.ours) != nullptr;
    });
    return habit == k_option_habits.end() ? nullptr : habit;
}

/// Replaces the option at this place, if it is a synonym. Returns whether the next word is its value.
bool translate_option(CLI::App const& command, Words& words, std::size_t at)
{
    auto& word = words[at];
    auto const name = word.substr(0, word.find('='));
    if (option_of(&command, name) == nullptr) {
        auto const value = name != word ? word.substr(name.size() + 1) : at + 1 < words.size() ? words[at + 1] : "";
        if (is_one_of(word, "--json|-ojson")) {
            word = "--format=json";
        } else if (word == "--csv") {
            word = "--format=csv";
        } else if (is_one_of(name, "-o|--output|--formatter") && is_one_of(value, "json|ndjson|table|csv")) {
            word.replace(0, name.size(), "--format");
        } else if (auto const* const habit = option_habit(command, name); habit != nullptr && habit->is_synonym) {
            word.replace(0, name.size(), habit->ours);
        }
    }
    auto const* const option = option_of(&command, word);
    return option != nullptr && option->get_items_expected_max() > 0;
}

/// Where the words stand that are neither options nor their values, and whether they name a command.
struct CommandWords {
    std::vector<std::size_t> places{};
    CLI::App* lacking = nullptr; ///< the group that has no such command; null if the command exists
};

/// Translates the options on its way.
CommandWords read_words(CLI::App& root, Words& words)
{
    CommandWords read;
    auto* command = &root;
    // The arguments of hidden commands and of `cluster ctl` are not ours.
    for (std::size_t at = 1; at < words.size() && words[at] != "--" && command->get_name() != "ctl" &&
                             !command->get_name().starts_with("__");
         ++at) {
        if (words[at].size() > 1 && words[at].starts_with('-')) {
            at += translate_option(*command, words, at) ? 1U : 0U;
            continue;
        }
        read.places.push_back(at);
        if (auto* const sub = read.lacking == nullptr ? subcommand_of(*command, words[at]) : nullptr) {
            command = sub;
        } else if (command->get_require_subcommand_min() > 0) {
            read.lacking = command;
        }
    }
    return read;
}

} // namespace

std::vector<std::string> without_synonyms(CLI::App& root, std::vector<std::string> words)
{
    if (words.size() > 1 && words[1] == "help") {
        words.erase(words.begin() + 1);
        words.emplace_back("--help");
    }
    auto translated = words;
    auto const read = read_words(root, translated);
    Words typed;
    std::ranges::transform(read.places, std::back_inserter(typed), [&](std::size_t at) { return words[at]; });
    auto const match = read.lacking == nullptr ? std::nullopt : longest_match(typed);
    if (!match || !match->is_synonym) {
        if (read.lacking != nullptr && read.lacking != &root) { // or "setup vhost delete" is read as "setup delete"
            std::ranges::for_each(read.lacking->get_subcommands({}), [](CLI::App* sub) { sub->disabled(); });
        }
        return translated;
    }
    for (auto count = match->words; count-- > 0;) {
        words.erase(words.begin() + static_cast<std::ptrdiff_t>(read.places[count]));
    }
    auto const ours = CLI::detail::split(match->ours, ' ');
    words.insert(words.begin() + static_cast<std::ptrdiff_t>(read.places.front()), ours.begin(), ours.end());
    read_words(root, words);
    return words;
}

std::string command_for_habit(std::span<std::string const> words)
{
    auto const match = longest_match(words);
    return match ? match->ours : "";
}

std::vector<std::string> commands_about(std::string const& word)
{
    constexpr std::size_t k_most = 8;
    Words commands;
    for (auto const& habit : k_command_habits) {
        std::string all = habit.typed;
        std::ranges::replace(all, '|', ' ');
        auto const is_named = [&](std::string const& one) { return is_form_of(word, one); };
        auto const ours = ours_of(habit, {word});
        if (std::ranges::any_of(CLI::detail::split(all, ' '), is_named) && std::ranges::count(commands, ours) == 0) {
            commands.push_back(ours);
        }
    }
    std::ranges::stable_partition(commands, [&](auto const& one) { return one.contains(word.substr(0, 4)); });
    commands.resize(std::min(commands.size(), k_most));
    return commands;
}

base::Advice hint_for_option(CLI::App& command, std::string const& name)
{
    auto const path = path_of(command);
    auto const* const habit = option_habit(command, name);
    bool const is_key = name.starts_with("--") && name != "--name" && habit == nullptr;
    if (is_key && path == "setup.list") {
        return base::advice("Use: {}; \"{}\" has examples.",
                            base::command("rmqha setup list KIND [NAME] [KEY=VALUE...]"),
                            base::command("rmqha setup list --help"));
    }
    if (is_key && is_one_of(path, "setup.set|setup.delete")) {
        auto const& kind = command.get_option("kind")->results();
        return base::advice("Write KEY=VALUE, without dashes. \"{}\" lists the keys.",
                            base::command("rmqha setup set {} --help", kind.empty() ? "KIND" : kind.front()));
    }
    if (path == "policy.set" && is_key && (name == "--pattern" || policy::find_key(name.substr(2)) != nullptr)) {
        return "Use: " +
               base::command("rmqha policy set NAME PATTERN {}=VALUE", name == "--pattern" ? "KEY" : name.substr(2));
    }
    if (path == "monitor.check" && is_one_of(name, "--warning|--critical|-w|-c")) {
        return "Use --queue-backlog-max WARNING,CRITICAL; for one queue, add --queue QUEUE.";
    }
    if (path == "monitor.check" && name == "-V") {
        return "For the version, run `rmqha --version`. To check one vhost, use --only-vhost.";
    }
    if (name == "-p") {
        return "For a vhost, use --vhost. For a password, use --password-file.";
    }
    if (is_one_of(name, "-w|--watch")) {
        return "For a live view, run: " + base::command("rmqha monitor watch");
    }
    if (name == "--durable") {
        return "Leave it out: queues are durable, and messages persistent, unless you give --transient.";
    }
    auto const arguments = command.get_options([](CLI::Option const* one) { return one->get_positional(); });
    if (is_one_of(name, "--file|--output") && command.get_option_no_throw("file") != nullptr) {
        return "Give FILE as an argument, without an option.";
    }
    if (habit == nullptr && !arguments.empty() &&
        is_one_of(name, "--name|--queue|--payload|--body|--pattern|--match|--filter|--regex")) {
        return fmt::format("Give {} as an argument, without an option.",
                           typed_name(*arguments[path.starts_with("setup.") && arguments.size() > 1 ? 1 : 0]));
    }
    return habit == nullptr ? "" : fmt::format("Use {}.", habit->ours);
}

} // namespace rmqha::cmd
