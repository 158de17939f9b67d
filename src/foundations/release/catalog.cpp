#include "release/catalog.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

namespace rmqha::release {
namespace {

struct CatalogEntry {
    Item item{};
    char const* name = "";
    /// "3.9.0-4.0.0 4.1.2-": each run goes from the first release that has it to the first that does not.
    char const* releases = "";
};

constexpr std::initializer_list<CatalogEntry> k_catalog{
#include "release/catalog.inc"
};

/// Takes the text up to the next separator off the front of `text`. A backslash escapes a separator.
std::string_view take_until(std::string_view& text, char separator)
{
    std::size_t end = 0;
    while (end < text.size() && text[end] != separator) {
        end += text[end] == '\\' ? 2U : 1U;
    }
    auto const part = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    return part;
}

bool is_in_release(CatalogEntry const& entry, Version const& version)
{
    for (std::string_view runs = entry.releases; !runs.empty();) {
        auto run = take_until(runs, ' ');
        auto const first = parse_version(take_until(run, '-'));
        auto const end = parse_version(run);
        if (first && *first <= version && (!end || version < *end)) {
            return true;
        }
    }
    return false;
}

bool key_matches(std::string_view pattern, std::string_view key)
{
    while (!pattern.empty() && !key.empty()) {
        auto const wanted = take_until(pattern, '.');
        if (auto const part = take_until(key, '.'); wanted != "*" && wanted != part) {
            return false;
        }
    }
    return pattern.empty() && key.empty();
}

} // namespace

std::optional<Catalog> Catalog::of(Version const& version)
{
    for (auto const& entry : k_catalog) {
        auto const first = entry.item == Item::series ? parse_version(entry.name) : std::nullopt;
        auto const last = first ? parse_version(entry.releases) : std::nullopt;
        if (first && last && first->series == version.series) {
            return Catalog(version.patch ? std::clamp(version, *first, *last) : *last);
        }
    }
    return std::nullopt;
}

bool Catalog::has(Item item, std::string_view name) const
{
    return std::ranges::any_of(k_catalog, [&](CatalogEntry const& entry) {
        return entry.item == item && entry.name == name && is_in_release(entry, m_version);
    });
}

std::vector<std::string_view> Catalog::all(Item item) const
{
    std::vector<std::string_view> names;
    for (auto const& entry : k_catalog) {
        if (entry.item == item && is_in_release(entry, m_version)) {
            names.emplace_back(entry.name);
        }
    }
    return names;
}

bool Catalog::has_key(Item item, std::string_view key) const
{
    return std::ranges::any_of(k_catalog, [&](CatalogEntry const& entry) {
        return entry.item == item && key_matches(entry.name, key) && is_in_release(entry, m_version);
    });
}

bool names_checked_file(std::string_view key)
{
    return std::ranges::any_of(k_catalog, [&](CatalogEntry const& entry) {
        return entry.item == Item::needs_file && key_matches(entry.name, key);
    });
}

} // namespace rmqha::release
