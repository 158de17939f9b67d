#pragma once

#include "site/holder.hpp"
#include "site/links.hpp"
#include "site/pair.hpp"

namespace rmqha::site {

/// Keeps the taps of one queue equal to its bindings. A tap without its binding swallows messages that the broker would
/// have returned or sent to an alternate exchange, and their copies are all that is left of them. So these are set
/// aside before trimming goes on. Internal to src/site. Methods throw Error.
class TapKeeper {
public:
    /// `was_busy`: an earlier process has left its work unfinished.
    TapKeeper(Pair& pair, std::string vhost, std::string queue, bool was_busy);

    /// A stale tap is deleted in the second round that sees it, so that the report can say first that it is busy.
    void follow(topology::Model const& model, QueueCoverage const* queue, Holder& holder);
    /// No copy may be trimmed meanwhile.
    bool is_busy() const { return m_is_busy; }

    /// Whether the holder has received all that went through the deleted taps. `in_transit` is as of `time`.
    bool has_all(Holder const& holder, std::uint64_t in_transit, base::TimePoint time);
    /// Once it has_all(). Resets the holder if there are copies to set aside.
    void set_aside(std::unique_ptr<Holder>& holder);

private:
    void change(topology::Binding const& tap, Stage stage);
    void note_keys(topology::Model const& model, Holder const& holder);

    Pair& m_pair;
    std::string m_vhost;
    std::string m_queue;
    bool m_is_busy;
    std::vector<topology::Binding> m_stale;
    std::optional<std::set<std::string>> m_keys; ///< of the copies to set aside; nothing: all
    base::TimePoint m_deleted{};                 ///< when the last tap was; k_never while one is left
    std::optional<std::uint64_t> m_last_copy;
};

} // namespace rmqha::site
