#pragma once

#include "procedure/procedure.hpp"
#include "recover/comparison.hpp"

namespace rmqha::recover {

/// An inventory that outlasts a kill, and a run that ends with a remedy: a file beside the world's journal, from the
/// first step until the comparison. Not thread-safe.
class InventoryFile {
public:
    /// Continues the file if it was written within the last day. `world` must outlive it.
    explicit InventoryFile(procedure::World const& world);

    Inventory const& inventory() const noexcept { return m_inventory; }
    /// See add_step(). Throws Error(unavailable) if the file cannot be written.
    void record(Facts const& facts, Step const& step);
    /// After a census: gives up a stored inventory of an incident that is over, completes an inventory that was begun
    /// while no node served, and calls add_expectations().
    void update(Facts& facts);
    /// Compares, and deletes the file. Nothing if no step was taken.
    std::optional<Comparison> close(Facts const& facts, LostQueues lost = LostQueues::declared_again);
    void discard();

private:
    bool is_of_earlier_incident(Facts const& facts) const;
    void take_over(Facts const& facts);

    procedure::World const& m_world;
    std::filesystem::path m_path;
    Inventory m_inventory;
    std::string m_began; ///< the time of the first step
    /// The nodes that the last step found or took down, with when each had last begun to serve.
    std::optional<std::map<std::string, std::string>> m_down;
    bool m_is_taken_over = false;
    bool m_is_continued = false;
    bool m_is_damaged = false;
};

} // namespace rmqha::recover
