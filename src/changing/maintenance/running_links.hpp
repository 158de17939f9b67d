#pragma once

#include "procedure/decision.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace rmqha::session {
class Session;
}

namespace rmqha::maintenance {

/// Journals have these numbers.
enum class LinkOwner {
    dynamic_shovel,
    static_shovel, ///< of a configuration file, so it has no definition that shows whether it was deleted
    upstream,
};

struct LinkCount {
    std::uint64_t running = 0;
    std::uint64_t down = 0; ///< or missing
    LinkOwner owner = LinkOwner::dynamic_shovel;
};

/// By flow::owner_label(): a shovel has one link, a federation upstream any number.
using LinkCounts = std::map<std::string, LinkCount>;

struct LinkStatus {
    LinkCounts counts{};
    bool lists_stopped_shovels = false; ///< their definitions were read, so one that is not listed was deleted
    std::string problem{};              ///< why `counts` may be incomplete
};

/// Throws Interrupted.
LinkStatus ask_for_links(session::Session& session);

/// Why the links are in a worse state than `before`; nothing if they are not. Pure.
std::optional<procedure::Stuck> lost_link(LinkCounts const& before, LinkStatus const& now);

} // namespace rmqha::maintenance
