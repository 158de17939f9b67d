#include "base/remedy.hpp"

#include "base/broker_tool.hpp"
#include "base/shell.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <string_view>

namespace rmqha::base {
namespace {

bool begins_word(std::string_view text, std::size_t at)
{
    return at == 0 || std::string_view(" \n(`").contains(text[at - 1]);
}

/// Past the end of what a shell would take as one quoted word; an apostrophe within a word begins none.
std::size_t past_quote(std::string_view text, std::size_t at)
{
    auto const end = text[at] == '\'' && begins_word(text, at) ? text.find('\'', at + 1) : std::string_view::npos;
    return end == std::string_view::npos ? at + 1 : end + 1;
}

/// How many bytes of the text are a command of rmqha, without its options and arguments; 0: none, or only a sentence
/// about it.
std::size_t own_command(std::string_view text)
{
    static constexpr std::array<std::string_view, 9> k_commands{"rmqha monitor ", "rmqha failover ", "rmqha queue ",
                                                                "rmqha policy ",  "rmqha cluster ",  "rmqha client ",
                                                                "rmqha setup ",   "rmqha consume",   "rmqha connect"};
    static constexpr std::array<std::string_view, 4> k_without_context{"rmqha cluster ctl", "rmqha cluster up",
                                                                       "rmqha cluster down", "rmqha cluster init"};
    for (auto const command : k_commands) {
        if (text.starts_with(command)) {
            auto const words = text.substr(0, text.find_first_not_of("abcdefghijklmnopqrstuvwxyz-", command.size()));
            return std::ranges::count(k_without_context, words) > 0 ? 0 : words.size();
        }
    }
    return 0;
}

/// The options that a command lacks; `line` begins with the command.
std::string missing_options(std::string_view line, Reach const& reach)
{
    auto const has = [line](std::string_view option) { return line.contains(option); };
    if (has(" --context ") || has(" --context=") || has(" --node ")) {
        return "";
    }
    static constexpr std::array<std::string_view, 6> k_beyond_vhosts{"rmqha cluster",       "rmqha failover",
                                                                     "rmqha monitor",       "rmqha queue rebalance",
                                                                     "rmqha setup restore", "rmqha setup delete user"};
    bool const needs_vhost = !reach.vhost.empty() && !has(" --vhost ") &&
                             std::ranges::none_of(k_beyond_vhosts, [&](auto one) { return line.starts_with(one); });
    return (reach.context.empty() ? "" : " --context " + shell_word(reach.context)) +
           (reach.nodes.empty() ? "" : " " + reach.nodes) + (needs_vhost ? " --vhost " + shell_word(reach.vhost) : "");
}

bool is_tool(std::string_view text)
{
    static constexpr std::array<std::string_view, 5> k_tools{
        "rabbitmqctl ", "rabbitmq-diagnostics ", "rabbitmq-queues ", "rabbitmq-streams ", "rabbitmq-plugins "};
    return std::ranges::any_of(k_tools, [&](auto tool) { return text.starts_with(tool); });
}

bool begins_command(std::string_view text)
{
    static constexpr std::array<std::string_view, 9> k_others{"rmqha cluster ", "rmqha context ", "rmqha publish ",
                                                              "rmqha site ",    "sudo ",          "systemctl ",
                                                              "kubectl ",       "docker ",        "helm "};
    return own_command(text) > 0 || is_tool(text) ||
           std::ranges::any_of(k_others, [&](auto start) { return text.starts_with(start); });
}

/// Whether the sentence goes on with this word.
bool is_prose(std::string_view word)
{
    static constexpr std::array<std::string_view, 14> k_words{"and", "as", "does", "ended", "for", "if",   "in",
                                                              "is",  "on", "or",   "shows", "to",  "with", "&&"};
    return word.starts_with('(') || std::ranges::count(k_words, word) > 0;
}

} // namespace

std::size_t command_size(std::string_view text)
{
    if (text.starts_with('`')) {
        auto const end = text.find('`', 1);
        return end != std::string_view::npos && begins_command(text.substr(1)) ? end + 1 : 0;
    }
    if (!begins_command(text)) {
        return 0;
    }
    std::size_t size = 0;
    for (std::size_t at = 0; at < text.size(); at = size + 1) {
        auto const end = std::min(text.find(' ', past_quote(text, at)), text.size());
        if (is_prose(text.substr(at, end - at))) {
            break;
        }
        size = end;
        if (std::string_view(",;.:)").contains(text[end - 1])) {
            break;
        }
    }
    return size;
}

std::string remedy_of(std::vector<Advice> const& steps, Reach const& reach)
{
    std::string remedy;
    for (auto const& [text, command, operands] : steps) {
        remedy += (remedy.empty() ? "" : "; ") + text;
        if (command.empty()) {
            continue;
        }
        auto words = command;
        if (std::ranges::any_of(operands, [](std::string const& one) { return one.starts_with('-'); })) {
            words.emplace_back("--");
        }
        words.insert(words.end(), operands.begin(), operands.end());
        remedy += (text.empty() ? "" : ": ") + as_typed("rmqha " + shell_line(words), reach);
    }
    return remedy;
}

std::string as_typed(std::string const& remedy, Reach const& reach)
{
    std::string_view const text = remedy;
    std::string typed;
    for (std::size_t at = 0; at < text.size();) {
        auto const rest = text.substr(at);
        std::size_t next = past_quote(text, at);
        auto const own = begins_word(text, at) ? own_command(rest) : 0;
        if (own > 0) {
            next = at + own;
            typed += std::string(rest.substr(0, own));
            typed += missing_options(rest.substr(0, rest.find_first_of("\n,;`")), reach);
        } else if (!reach.local.empty() && rest.starts_with(k_as_broker_user) &&
                   is_tool(rest.substr(k_as_broker_user.size()))) {
            next = at + k_as_broker_user.size(); // a local cluster has no such user, and no wrapper
        } else if (begins_word(text, at) && !reach.local.empty() && is_tool(rest) && !typed.ends_with(" -- ")) {
            auto const tool = rest.substr(0, rest.find(' '));
            next = at + tool.size();
            typed += "rmqha cluster ctl --name " + shell_word(reach.local) + " ";
            if (constexpr std::string_view k_node = " -n "; text.substr(next).starts_with(k_node)) {
                auto const name = next + k_node.size();
                next = std::min(text.find(' ', name), text.size());
                typed += std::string(text.substr(name, next - name)) + " ";
            }
            typed += "-- " + std::string(tool);
        } else {
            typed += text.substr(at, next - at);
        }
        at = next;
    }
    return typed;
}

} // namespace rmqha::base
