#include "bench/measures.hpp"

namespace rmqha::bench {

void Measures::merge(Measures const& other) noexcept
{
    counts += other.counts;
    confirm.merge(other.confirm);
    consume.merge(other.consume);
    delay.merge(other.delay);
    busy += other.busy;
    cpu += other.cpu;
    blocked = blocked || other.blocked;
}

} // namespace rmqha::bench
