#include "usage/families.hpp"

#include "base/pattern.hpp"
#include "base/shell.hpp"
#include "flow/behaviors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace rmqha::usage {
namespace {

constexpr char const* k_digits = "0123456789";

/// Up to the first digit; in a hexadecimal word, up to that word.
std::string prefix_of(std::string const& name)
{
    constexpr std::size_t k_random_word = 6;
    if (constexpr std::string_view k_server_named = "amq.gen-"; name.starts_with(k_server_named)) {
        return std::string(k_server_named);
    }
    auto const is_hex = [&](std::size_t at) {
        return at < name.size() && std::isxdigit(static_cast<unsigned char>(name[at])) != 0;
    };
    auto const digit = std::min(name.find_first_of(k_digits), name.size());
    auto begin = digit;
    auto end = digit;
    while (begin > 0 && is_hex(begin - 1)) {
        --begin;
    }
    while (is_hex(end)) {
        ++end;
    }
    bool const is_word = begin == 0 || std::isalpha(static_cast<unsigned char>(name[begin - 1])) == 0;
    return name.substr(0, is_word && end - begin >= k_random_word ? begin : digit);
}

} // namespace

std::string Family::title() const
{
    return fmt::format(R"(queues "{}*" in vhost "{}")", prefix, vhost);
}

base::Advice Family::remedy() const
{
    auto const pattern =
        "^" + base::escaped_pattern(prefix) + (prefix.starts_with("amq.gen-") ? "" : "[0-9a-fA-F]*[0-9]");
    return "have clients declare them exclusive, or with x-expires; to delete those that are empty and unused: " +
           base::command("rmqha queue delete --vhost {} --pattern {} --if-empty --if-unused", vhost, pattern);
}

void Families::add(Queue const& queue)
{
    auto const& [vhost, name] = queue.key;
    if (queue.consumers != 0U || queue.type == "stream" || flow::is_session_queue(name)) {
        return;
    }
    auto const prefix = prefix_of(name);
    auto& family = m_families.try_emplace({vhost, prefix}, Family{vhost, prefix}).first->second;
    ++family.count;
    family.memory += queue.memory.lower_bound();
}

std::vector<Family> Families::of_at_least(std::uint64_t count) const
{
    std::vector<Family> families;
    for (auto const& entry : m_families) {
        if (entry.second.count >= count) {
            families.push_back(entry.second);
        }
    }
    std::ranges::stable_sort(families, std::greater(), &Family::count);
    return families;
}

} // namespace rmqha::usage
