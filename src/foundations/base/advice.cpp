#include "base/advice.hpp"

#include "base/broker_tool.hpp"
#include "base/shell.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <ranges>

namespace rmqha::base {
namespace {

using CommandWords = std::vector<std::string>;

bool is_listed_word(std::string_view word, std::initializer_list<std::string_view> words)
{
    return std::ranges::contains(words, word);
}

std::string line_of(CommandWords const& words)
{
    return fmt::to_string(fmt::join(words, " "));
}

void add_connection_options(CommandWords& words, Reach const& reach)
{
    auto const has = [&](std::string_view option) { return std::ranges::contains(words, option); };
    auto const& group = words.at(1);
    auto const length = is_listed_word(group, {"consume", "connect", "publish"}) ? 2 : 3;
    auto const name = line_of({words.begin() + 1, words.begin() + std::min<std::ptrdiff_t>(length, std::ssize(words))});
    if (group.starts_with('-') || is_listed_word(group, {"context", "site", "completion"}) ||
        is_listed_word(name, {"cluster ctl", "cluster up", "cluster down", "cluster init"}) ||
        std::ssize(words) < length || has("--help") || has("--context") || has(k_context_placeholder) ||
        has("--node") || has(reach.nodes)) {
        return;
    }
    bool const spans_vhosts = is_listed_word(group, {"cluster", "failover", "monitor"}) ||
                              is_listed_word(name, {"queue rebalance", "setup restore"}) ||
                              (name == "setup delete" && has("user"));
    CommandWords options;
    if (!reach.context.empty()) {
        options = {"--context", shell_word(reach.context)};
    }
    if (!reach.nodes.empty()) {
        options.push_back(reach.nodes);
    }
    if (!reach.vhost.empty() && !spans_vhosts && !has("--vhost")) {
        options.append_range(CommandWords{"--vhost", shell_word(reach.vhost)});
    }
    words.insert_range(words.begin() + length, options);
}

void run_on_local_node(CommandWords& words, std::string const& cluster)
{
    auto const tool = words.begin() + (words.front() == k_as_broker_user ? 1 : 0); // a local cluster has no such user
    if (*tool != "rabbitmqctl" && !is_listed_word(*tool, {"rabbitmq-diagnostics", "rabbitmq-queues", "rabbitmq-streams",
                                                          "rabbitmq-plugins", "rabbitmq-upgrade"})) {
        return;
    }
    CommandWords local{"rmqha", "cluster", "ctl", "--name", shell_word(cluster)};
    auto arguments = tool + 1;
    if (words.end() - arguments >= 2 && *arguments == "-n") {
        local.push_back(arguments[1]);
        arguments += 2;
    }
    local.append_range(CommandWords{"--", *tool});
    local.insert(local.end(), arguments, words.end());
    words = std::move(local);
}

} // namespace

Advice::Advice(std::string prose)
{
    if (!prose.empty()) {
        m_parts.push_back({std::move(prose), {}});
    }
}

Advice Advice::of_words(std::vector<std::string> words)
{
    Advice advice;
    advice.m_parts.push_back({{}, std::move(words)});
    return advice;
}

std::string Advice::text() const
{
    std::string text;
    for (auto const& part : m_parts) {
        text += part.prose + line_of(part.command);
    }
    return text;
}

std::vector<std::string> Advice::unbreakable_words() const
{
    std::vector<std::string> words(1);
    for (auto const& [prose, command] : m_parts) {
        bool const joins_commands = is_listed_word(prose, {" | ", " && "});
        for (char const letter : prose) {
            if (letter == ' ' && !joins_commands) {
                words.emplace_back();
            } else {
                words.back() += letter;
            }
        }
        words.back() += line_of(command);
    }
    return words;
}

bool Advice::begins_with_command() const noexcept
{
    return !empty() && m_parts.front().prose.empty();
}

Advice Advice::reaching(Reach const& reach) const
{
    auto advice = *this;
    for (auto& part : advice.m_parts) {
        if (part.command.size() > 1 && part.command.front() == "rmqha") {
            add_connection_options(part.command, reach);
        } else if (!part.command.empty() && !reach.local.empty()) {
            run_on_local_node(part.command, reach.local);
        }
    }
    return advice;
}

Advice& Advice::operator+=(Advice const& more)
{
    m_parts.append_range(more.m_parts);
    return *this;
}

Advice advice_of(fmt::string_view pattern, std::vector<Advice> const& values)
{
    Advice all;
    std::size_t next = 0;
    for (std::string_view rest(pattern.data(), pattern.size()); !rest.empty();) {
        auto const brace = rest.find_first_of("{}");
        all += std::string(rest.substr(0, brace));
        if (brace == std::string_view::npos) {
            break;
        }
        auto const following = rest[brace + 1];
        bool const is_numbered = following >= '0' && following <= '9';
        all += following == rest[brace] ? std::string(1, following)
                                        : values.at(is_numbered ? static_cast<std::size_t>(following - '0') : next++);
        rest.remove_prefix(brace + (is_numbered ? 3 : 2));
    }
    return all;
}

Advice joined(std::vector<Advice> const& parts, std::string const& separator)
{
    Advice all;
    for (auto const& part : parts) {
        all += all.empty() || part.empty() ? part : separator + part;
    }
    return all;
}

Advice command_of(std::string_view pattern, std::vector<CommandValue> const& values)
{
    CommandWords words;
    std::optional<std::ptrdiff_t> operands;
    std::optional<std::ptrdiff_t> later_options;
    bool looks_like_option = false;
    std::size_t next = 0;
    for (auto const piece : std::views::split(pattern, ' ')) {
        std::string word(std::from_range, piece);
        if (word == "{name}") {
            operands = operands.value_or(std::ssize(words));
            looks_like_option |=
                std::ranges::any_of(values.at(next).words, [](auto& one) { return one.starts_with('-'); });
        } else if (operands && !later_options && word.starts_with("--")) {
            later_options = std::ssize(words);
        }
        if (word == "{name}" || word == "{}") {
            words.append_range(values.at(next++).words | std::views::transform(shell_word));
            continue;
        }
        auto const first = next;
        for (auto at = word.find("{}"); at != std::string::npos; at = word.find("{}", at)) {
            auto const& value = values.at(next++).words.at(0);
            word.replace(at, 2, value);
            at += value.size();
        }
        words.push_back(next == first ? word : shell_word(word));
    }
    if (looks_like_option) {
        auto const first = words.begin() + *operands;
        words.insert(std::rotate(first, words.begin() + later_options.value_or(std::ssize(words)), words.end()), "--");
    }
    return Advice::of_words(std::move(words));
}

} // namespace rmqha::base
