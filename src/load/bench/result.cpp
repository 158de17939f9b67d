#include "bench/result.hpp"

namespace rmqha::bench {
namespace {

double rate(std::uint64_t count, base::Duration duration)
{
    auto const seconds = std::chrono::duration<double>(duration).count();
    return seconds > 0 ? static_cast<double>(count) / seconds : 0;
}

} // namespace

Counts& Counts::operator+=(Counts const& other) noexcept
{
    published += other.published;
    confirmed += other.confirmed;
    nacked += other.nacked;
    returned += other.returned;
    consumed += other.consumed;
    published_bytes += other.published_bytes;
    consumed_bytes += other.consumed_bytes;
    return *this;
}

Latency latency_of(Histogram const& histogram)
{
    return {.p50 = histogram.percentile(0.5), .p99 = histogram.percentile(0.99), .max = histogram.max()};
}

std::string_view to_string(Limit limit)
{
    switch (limit) {
    case Limit::rate:
        return "rate";
    case Limit::client:
        return "client";
    case Limit::broker:
        return "broker";
    case Limit::window:
        return "window";
    case Limit::blocked:
        return "blocked";
    case Limit::unknown:
        break;
    }
    return "unknown";
}

double Result::publish_rate() const
{
    return rate(totals.published, duration);
}

double Result::confirm_rate() const
{
    return rate(totals.confirmed, duration);
}

double Result::consume_rate() const
{
    return rate(totals.consumed, duration);
}

} // namespace rmqha::bench
