#pragma once

#include "runner/runner.hpp"

#include "base/child.hpp"

#include <deque>
#include <functional>

namespace rmqha::runner {

/// What a command writes. It halts while nobody takes that, and is killed when this goes away early.
class CommandStream final : public Stream {
public:
    /// Called once the command has ended, without its output: throws unless that was its proper end.
    using Settle = std::function<void(base::Finished&)>;

    CommandStream(base::Command command, Settle settle);

    std::string next(base::TimePoint deadline, base::Stop const& stop) override;

private:
    std::string m_name;
    base::Child m_child;
    Settle m_settle;
};

/// The output of several commands, one after the other. Which ones, is found out at the first read.
class ChainedStream final : public Stream {
public:
    struct Part {
        base::Command command;
        CommandStream::Settle settle;
    };
    using Plan = std::function<std::deque<Part>(base::TimePoint, base::Stop const&)>;

    explicit ChainedStream(Plan plan) : m_plan(std::move(plan)) {}

    std::string next(base::TimePoint deadline, base::Stop const& stop) override;

private:
    Plan m_plan;
    std::deque<Part> m_parts;
    std::unique_ptr<Stream> m_current; ///< of the first of the parts
    bool m_within_line = false;
};

} // namespace rmqha::runner
