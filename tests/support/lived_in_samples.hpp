#pragma once

#include "flow/collect.hpp"
#include "health/checks.hpp"
#include "health/report.hpp"
#include "support/health_samples.hpp"

#include <memory>
#include <string>

namespace rmqha::test {

/// A healthy cluster with thirty dead-letter queues of five old messages, and "orders", which has a consumer.
class LivedIn {
public:
    LivedIn()
    {
        snapshot.flow = flow;
        for (int number = 10; number < 40; ++number) {
            leave("job" + std::to_string(number) + ".dlq", {flow::Role::dead_letters, flow::Trend::resting, 5});
        }
    }

    health::Queue& queue(std::string const& name)
    {
        auto const found = std::ranges::find(*snapshot.queues, name, &health::Queue::name);
        auto& one = found != snapshot.queues->end() ? *found : snapshot.queues->emplace_back(healthy_queue(name));
        one.durable = true;
        one.rebalanced = false; // so that their one leader is no finding
        return one;
    }

    /// The queue has this backlog now, and no consumers.
    void leave(std::string const& name, flow::Backlog const& backlog)
    {
        auto& one = queue(name);
        one.messages = one.messages_ready = backlog.messages;
        one.consumers = 0U;
        flow->facts.backlogs[{"/", name}] = backlog;
    }

    health::Report report() const
    {
        auto report = health::make_report(snapshot, health::chosen_checks({}), rules);
        std::erase_if(report.findings, [](auto const& one) { return one.severity == health::Severity::skipped; });
        report.snapshot = snapshot;
        return report;
    }

    std::shared_ptr<flow::Report> flow = std::make_shared<flow::Report>();
    health::Snapshot snapshot = healthy_snapshot();
    health::Rules rules;
};

} // namespace rmqha::test
