#pragma once

#include "output/list.hpp"
#include "queues/details.hpp"
#include "queues/view.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

// The columns of `queue list`.
namespace rmqha::cmd {

/// What a column needs in addition to the list of queues.
enum class QueueStatistics { none, sizes, rates };

struct QueueRow {
    queues::Listed const& one;
    queues::Statistics const& statistics;
    queues::View const& view;
};

struct QueueColumn {
    std::string name;
    output::Table::Column layout;
    std::function<output::Field(QueueRow const&)> field;
    std::function<std::optional<double>(QueueRow const&)> figure{}; ///< to sort by; without one, the text counts
    QueueStatistics needs = QueueStatistics::none;
};

std::vector<QueueColumn> const& queue_columns();

/// Also by the names that rabbitmqctl has for them. Throws Error(usage) that names `option`.
QueueColumn const& queue_column(std::string name, char const* option);

} // namespace rmqha::cmd
