#pragma once

#include "release/version.hpp"

#include <optional>
#include <string_view>
#include <vector>

namespace rmqha::release {

/// The kinds of entries in catalog.inc.
enum class Item {
    series,              ///< the first and the last release of a series that the catalog covers
    setting,             ///< a key of rabbitmq.conf; "*" stands for a name that the user chooses
    refused_value,       ///< "key = value", a choice that earlier releases offered
    needs_file,          ///< a setting that must name a file which the node can read
    needs_pem,           ///< one whose file must also be in PEM format
    plugin,              ///< shipped with the broker
    flag,                ///< a feature flag
    required_flag,       ///< must be enabled before this release starts
    required_if_present, ///< the same, for a flag that only some clusters have, such as one of a plugin
    deprecated,          ///< a deprecated feature that is permitted by default
    denied,              ///< one that is denied unless rabbitmq.conf permits it
    removed,             ///< one that cannot be permitted
    erlang,              ///< the oldest major version of Erlang that the release starts with
};

/// What one release of RabbitMQ contains, as scripts/catalog has read it from that release's files.
class Catalog {
public:
    /// A version without a patch, or with a later one than the catalog has, gets the latest of its series. Nothing for
    /// a series that the catalog does not cover.
    static std::optional<Catalog> of(Version const& version);

    Version const& version() const noexcept { return m_version; }
    bool has(Item item, std::string_view name) const;
    /// In alphabetical order.
    std::vector<std::string_view> all(Item item) const;
    /// Whether the release starts with this key in rabbitmq.conf: "listeners.tcp.default".
    bool knows_setting(std::string_view key) const { return has_key(Item::setting, key); }
    /// The same as has() for the items that are keys of rabbitmq.conf, in which "*" stands for any name.
    bool has_key(Item item, std::string_view key) const;

private:
    explicit Catalog(Version version) : m_version(version) {}

    Version m_version;
};

/// Whether any release checks the file that this setting names.
bool names_checked_file(std::string_view key);

} // namespace rmqha::release
