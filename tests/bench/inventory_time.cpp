// inventory_time CLUSTER: the two inventories of a procedure, with the file and the comparison, against one
// `rabbitmqctl list_queues`. CLUSTER is one of `rmqha cluster up`, with its queues in the vhost "/". Exits with 1 if
// the median ratio of five rounds is above 3.
#include "base/stop.hpp"
#include "recover/queue_check.hpp"
#include "runner/make.hpp"
#include "runner/tool.hpp"
#include "support/temporary_folder.hpp"

#include <fmt/format.h>

#include <algorithm>

using namespace rmqha;

int main(int argc, char** argv)
try {
    if (argc != 2) {
        throw std::invalid_argument("usage: inventory_time CLUSTER");
    }
    std::string const node = "rabbit1@localhost";
    auto const hosts = runner::make_cluster_runner(argv[1]);
    base::SystemClock clock;
    base::Stop const stop;
    test::TemporaryFolder const folder;
    procedure::Journal const journal(base::History(folder / "events"), argv[1], "bench");
    procedure::World world{.runner = *hosts,
                           .clock = clock,
                           .stop = stop,
                           .deadline = clock.now() + std::chrono::hours(1),
                           .agrees = {},
                           .begins = {},
                           .waits = [](auto const& /*reason*/) {},
                           .journal = &journal};
    std::vector<double> ratios;
    while (ratios.size() < 5) {
        auto const start = clock.now();
        runner::run_well(*hosts, node,
                         {.argv = {"rabbitmqctl", "list_queues"}, .input = {}, .deadline = world.deadline}, stop);
        auto const middle = clock.now();
        recover::QueueCheck check(world, {.nodes = {node}});
        world.prepares({});
        auto const comparison = check.finish().value();
        std::chrono::duration<double> const plain = middle - start;
        std::chrono::duration<double> const both = clock.now() - middle;
        if (!comparison.gaps.empty()) {
            throw std::runtime_error(comparison.gaps.front());
        }
        fmt::print("{} queues: list_queues {:.2f} s, both inventories {:.2f} s\n", comparison.queues, plain.count(),
                   both.count());
        ratios.push_back(both / plain);
    }
    std::ranges::sort(ratios);
    fmt::print("median ratio {:.2f}\n", ratios[2]);
    return ratios[2] <= 3 ? 0 : 1;
} catch (std::exception const& error) {
    std::puts(error.what());
    return 2;
}
