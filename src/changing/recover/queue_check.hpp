#pragma once

#include "recover/inventory_file.hpp"

namespace rmqha::recover {

/// The inventory and the closing comparison of a recovery, for other procedures on a running cluster. Not thread-safe.
class QueueCheck {
public:
    struct Options {
        /// Members that may be asked, in this order. Without any, only a step that removes a node begins an inventory.
        std::vector<std::string> nodes{};
        bool resumes = false; ///< the run continues an interrupted one, and its inventory
        LostQueues lost = LostQueues::declared_again;
    };

    /// Makes each step in `world` name the queues that it deletes, and the first one take the inventory. `world` must
    /// not take a step after this object is gone.
    QueueCheck(procedure::World& world, Options options);
    QueueCheck(QueueCheck const&) = delete;
    QueueCheck& operator=(QueueCheck const&) = delete;
    ~QueueCheck() = default;

    /// Gives queues a minute to get their leaders and replicas back. Nothing in a dry run, or if no step was taken.
    /// Throws Error, and Interrupted.
    std::optional<Comparison> finish();

private:
    void ask(std::vector<std::string> const& nodes);
    void complete(Step& step);

    procedure::World const& m_world;
    Options m_options;
    InventoryFile m_file;
    Facts m_facts;
    std::string m_speaker; ///< the node that answered
};

} // namespace rmqha::recover
