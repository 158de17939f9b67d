#pragma once

#include "cmd/cli/command.hpp"

namespace rmqha::cmd {

void add_bench_run(Command bench);
void add_bench_compare(Command bench);
void add_bench_replication(Command bench);
void add_bench_stress(Command bench);
void add_bench_connections(Command bench);
void add_bench_report(Command bench);
void add_bench_agent(Command bench);

} // namespace rmqha::cmd
