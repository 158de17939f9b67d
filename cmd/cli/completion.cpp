#include "cmd/cli/command.hpp"
#include "cmd/cli/completion_keys.hpp"
#include "cmd/cli/completion_names.hpp"
#include "cmd/cli/embedded.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/tree.hpp"

#include "audit/rules.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace rmqha::cmd {

namespace {

// The scripts in completions/ only hand the words typed to `rmqha __complete` and show its answer: lines
// "word<TAB>description", or this where a file name belongs.
constexpr auto* k_files = ":files";

struct Candidate {
    std::string word;
    std::string description;
};
using Candidates = std::vector<Candidate>;

Candidates contexts(config::Configuration& configuration, bool local_only)
{
    Candidates found;
    for (auto const& context : configuration.contexts()) {
        if (context.local || !local_only) {
            found.push_back({context.name, context.path});
        }
    }
    return found;
}

/// What was typed before the word to complete.
struct Typed {
    std::vector<std::string> shared_flags; ///< options that every command has, with their values
    bool operator_policies = false;        ///< --operator is among the rest
    std::string first_argument;
};

Candidates from_cluster(std::string kind, Typed const& typed, std::string const& prefix, Context& context)
{
    if (kind == "policies" && typed.operator_policies) {
        kind = "operator-policies";
    }
    Candidates found;
    for (auto const& name : live_names(context, typed.shared_flags, kind, prefix)) {
        found.push_back({name, ""});
    }
    return found;
}

Candidates described(Described const& words, std::string const& ending)
{
    Candidates found;
    for (auto const& [word, description] : words) {
        found.push_back({word + ending, description});
    }
    return found;
}

/// What may stand as one value of an option or argument of `command`, of which `prefix` is typed.
Candidates single_values_of(std::string const& command, CLI::Option const& option, Typed const& typed,
                            std::string const& prefix, Context& context)
{
    auto const type = option.get_option_text().empty() ? option.get_type_name() : option.get_option_text();
    auto const key = key_of(option);
    auto& configuration = context.configuration();
    if (type == "KEY=VALUE") {
        return names_file(prefix) ? Candidates{{k_files, ""}} : described(keys_of(command, typed.first_argument), "=");
    }
    if (key == "drop") {
        return described(keys_of(command, ""), "");
    }
    if (type == "KIND") {
        return described(kinds_of(command), "");
    }
    if (command == "setup.diff" && option.get_positional()) {
        auto found = contexts(configuration, false);
        found.push_back({k_files, ""});
        return found;
    }
    if (key == "context" || type == "CONTEXT" || (key == "name" && command.starts_with("context."))) {
        return contexts(configuration, false);
    }
    if (key == "name" && command.starts_with("cluster.")) {
        return contexts(configuration, true);
    }
    if (auto const kind = kind_of_names(command, option, typed.first_argument); !kind.empty()) {
        return from_cluster(kind, typed, prefix, context);
    }
    Candidates found;
    if (key == "skip" && command == "monitor.audit") {
        for (auto const& rule : audit::rules()) {
            found.push_back({rule.code, rule.about});
        }
    } else if (key == "strategy") {
        for (auto const& name : config::strategy_names()) {
            found.push_back({name, ""});
        }
    } else if (type.find('|') != std::string::npos) {
        for (auto const& word : CLI::detail::split(type, '|')) {
            found.push_back({word, ""});
        }
    } else if (type == "FILE" || type == "PATH" || type == "DIR") {
        found.push_back({k_files, ""});
    }
    return found;
}

/// The same, also after the comma of a list.
Candidates values_of(std::string const& command, CLI::Option const& option, Typed const& typed,
                     std::string const& prefix, Context& context)
{
    auto const before = option.get_delimiter() == ',' ? prefix.substr(0, prefix.rfind(',') + 1) : "";
    auto found = single_values_of(command, option, typed, prefix.substr(before.size()), context);
    for (auto& candidate : found) {
        candidate.word.insert(0, candidate.word == k_files ? "" : before);
    }
    return found;
}

/// Where on the command line the cursor is, found by walking along the words before it.
class Place {
public:
    explicit Place(CLI::App& root) : m_root(&root), m_app(&root) {}

    void walk(std::string const& word)
    {
        if (m_only_arguments) {
            return;
        }
        if (word == "=") { // bash takes --name=value apart
            return;
        }
        if (m_awaiting != nullptr) {
            keep(*m_awaiting, {m_awaiting_word, word});
            m_awaiting = nullptr;
        } else if (word == "--") {
            m_only_arguments = true;
        } else if (word.size() > 1 && word.front() == '-') {
            auto const* const option = option_of(m_app, word.substr(0, word.find('=')));
            bool const has_value = option != nullptr && option->get_items_expected_max() > 0;
            m_awaiting = has_value && word.find('=') == std::string::npos ? option : nullptr;
            m_awaiting_word = word;
            if (option != nullptr && m_awaiting == nullptr) {
                keep(*option, {word});
            }
        } else if (auto* const sub = subcommand_of(*m_app, word)) {
            m_app = sub;
        } else {
            m_typed.first_argument = m_arguments++ == 0 ? word : m_typed.first_argument;
        }
    }

    /// What may stand at `word`; all that begin alike are offered, the caller sieves.
    Candidates candidates(std::string const& word, Context& context) const
    {
        if (m_only_arguments) {
            return {{k_files, ""}};
        }
        if (m_awaiting != nullptr) {
            return values_of(path_of(*m_app), *m_awaiting, m_typed, word, context);
        }
        if (word.starts_with("-")) {
            return after_dash(word, context);
        }
        Candidates found;
        for (auto const* const sub : m_app->get_subcommands({})) {
            if (!sub->get_name().empty() && !sub->get_group().empty()) {
                auto const description = sub->get_description();
                found.push_back({sub->get_name(), description.substr(0, description.find('\n'))});
            }
        }
        return found.empty() ? argument(word, context) : found;
    }

private:
    Candidates after_dash(std::string const& word, Context& context) const
    {
        Candidates found;
        auto const equals = word.find('=');
        if (equals != std::string::npos) {
            if (auto const* const option = option_of(m_app, word.substr(0, equals))) {
                found = values_of(path_of(*m_app), *option, m_typed, word.substr(equals + 1), context);
                for (auto& candidate : found) {
                    candidate.word.insert(0, candidate.word == k_files ? "" : word.substr(0, equals + 1));
                }
            }
            return found;
        }
        for (auto* app = m_app; app != nullptr; app = app->get_parent()) {
            for (auto const* const option : settable_options(*app)) {
                auto const name = "--" + option->get_lnames().front();
                // One of the command's own hides that of all commands.
                if (std::none_of(found.begin(), found.end(), [&](auto const& one) { return one.word == name; })) {
                    found.push_back({name, option->get_description()});
                }
            }
        }
        found.push_back({"--help", "show help"});
        return found;
    }

    Candidates argument(std::string const& word, Context& context) const
    {
        int place = 0;
        for (auto const* const option : m_app->get_options()) {
            if (option->get_positional()) {
                place += std::min(option->get_items_expected_max(), 1'000'000);
                if (place > m_arguments) {
                    return values_of(path_of(*m_app), *option, m_typed, word, context);
                }
            }
        }
        return {};
    }

    /// What helps to find the cluster's names.
    void keep(CLI::Option const& option, std::vector<std::string> const& words)
    {
        auto const shared = m_root->get_options();
        if (std::find(shared.begin(), shared.end(), &option) != shared.end()) {
            m_typed.shared_flags.insert(m_typed.shared_flags.end(), words.begin(), words.end());
        }
        m_typed.operator_policies = m_typed.operator_policies || words.front() == "--operator";
    }

    CLI::App* m_root;
    CLI::App* m_app;
    Typed m_typed;
    CLI::Option const* m_awaiting = nullptr;
    std::string m_awaiting_word;
    int m_arguments = 0;
    bool m_only_arguments = false;
};

base::ExitCode complete(CLI::App& root, std::vector<std::string> words, Context& context)
{
    if (words.empty()) {
        words.emplace_back();
    }
    auto current = words.back();
    words.pop_back();
    Place place(root);
    for (auto const& word : words) {
        place.walk(word);
    }
    current = current == "=" ? "" : current;
    for (auto const& [word, description] : place.candidates(current, context)) {
        if (word == k_files) {
            context.console.answer(word + "\n");
        } else if (word.starts_with(current)) {
            context.console.answer(fmt::format("{}\t{}\n", word, description.substr(0, description.find('\n'))));
        }
    }
    return base::ExitCode::ok;
}

} // namespace

void add_completion(Command root)
{
    auto const script = std::make_shared<std::string_view>();
    auto const command = root.add_command("completion", "Print the completion script for a shell");
    command
        .add_choice("SHELL", *script,
                    {{"bash", bash_completion()}, {"zsh", zsh_completion()}, {"fish", fish_completion()}},
                    "one of bash, zsh and fish")
        .required();
    command.set_examples(
        {{"source <(rmqha completion bash)", "complete in this bash; add the line to ~/.bashrc to keep it"},
         {"rmqha completion zsh > \"${fpath[1]}/_rmqha\"", "complete in every new zsh"},
         {"rmqha completion fish > ~/.config/fish/completions/rmqha.fish", "complete in fish"}});
    command.set_action({Need::nothing, Effect::reads, Scope::local}, [script](Context& context) {
        context.console.answer(*script);
        return base::ExitCode::ok;
    });

    // Hidden: takes the words typed so far, whatever they are, the one at the cursor last.
    auto const helper = root.add_command(k_completion_helper, "");
    auto& words = helper.app();
    words.group("");
    words.set_help_flag();
    words.fallthrough(false);
    words.prefix_command();
    helper.set_action({Need::nothing, Effect::reads, Scope::local}, [&words, &tree = root.app()](Context& context) {
        return complete(tree, words.remaining(), context);
    });
    add_names_helper(root);
}

} // namespace rmqha::cmd
