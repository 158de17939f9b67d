#pragma once

#include "base/advice.hpp"
#include "queues/queue_path.hpp"

#include <optional>
#include <string>

/// Why a queue is not draining, or not filling.
namespace rmqha::queues {

using codes::Stage;

struct Explanation {
    enum class Verdict { flowing, stopped, unknown, idle };
    enum class Caveat { none, holding, repeats, unaccounted, losses }; ///< which may be intended

    Verdict verdict = Verdict::flowing;
    std::optional<Stage> stage{}; ///< where they stop, or may
    bool partly = false;          ///< other messages are consumed
    bool is_at_risk = false;      ///< they flow or none come, but the queue has a finding
    std::string reason{};
    base::Advice next{};
    std::optional<base::Duration> empty_in{}; ///< at the rate of the last 20 s
    std::optional<base::Duration> full_in{};
    Caveat caveat = Caveat::none;
};

/// Pure.
Explanation explanation_of(QueuePath const& path);

} // namespace rmqha::queues
