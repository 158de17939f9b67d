#include "flow/backlog.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <set>

namespace rmqha::flow {
namespace {

constexpr std::size_t k_lately = 5; ///< minutes; half the window, so that a batch is seen with the wait before it
constexpr std::size_t k_brief = 2;  ///< a short job can span two intervals

/// In lower case. "Orders.DeadLetters" has three.
std::set<std::string> name_words(std::string const& name)
{
    std::set<std::string> words;
    std::string word;
    unsigned char before = 0;
    for (auto const byte : name + ".") {
        auto const letter = static_cast<unsigned char>(byte);
        if (std::isalpha(letter) == 0 || (std::isupper(letter) != 0 && std::islower(before) != 0)) {
            words.insert(word);
            word.clear();
        }
        if (std::isalpha(letter) != 0) {
            word += static_cast<char>(std::tolower(letter));
        }
        before = letter;
    }
    return words;
}

/// The intervals in which messages were taken. Interval i ends at sample i.
std::vector<std::size_t> consumed_intervals(BacklogFacts const& facts)
{
    std::vector<std::size_t> intervals;
    for (std::size_t i = 1; i < facts.samples.size(); ++i) {
        auto const& before = facts.samples[i - 1];
        auto const& after = facts.samples[i];
        // The broker does not count the deliveries of AMQP 1.0 and MQTT. The last counters may be ahead of the length.
        bool const passed_through = !facts.may_lose && i + 1 < facts.samples.size() && after.messages == 0 &&
                                    before.published > 0 && after.published > before.published;
        if (after.consumed > before.consumed || passed_through) {
            intervals.push_back(i);
        }
    }
    return intervals;
}

/// An operator who inspects a queue causes redeliveries too, but only once.
std::uint64_t lasting_redeliveries(std::vector<MinuteSample> const& samples)
{
    std::size_t intervals = 0;
    for (std::size_t i = 1; i < samples.size(); ++i) {
        intervals += samples[i].redelivered > samples[i - 1].redelivered ? 1U : 0U;
    }
    constexpr std::int64_t k_least = 5;
    auto const count = samples.back().redelivered - samples.front().redelivered;
    bool const lasts = intervals > 1 && count >= k_least && count > samples.back().consumed - samples.front().consumed;
    return lasts ? static_cast<std::uint64_t>(count) : 0;
}

/// So many samples before the present are from after the last start of a node.
std::int64_t samples_since_start(BacklogFacts const& facts)
{
    constexpr auto k_first_statistics = std::chrono::seconds(30);
    return std::chrono::floor<std::chrono::minutes>(facts.uptime - k_first_statistics).count();
}

/// The sample from which growth is measured; nothing if none is from after the last start of a node.
std::optional<std::size_t> growth_base(BacklogFacts const& facts)
{
    auto const& samples = facts.samples;
    auto const last = samples.size() - 1;
    auto const minutes = samples_since_start(facts);
    if (minutes < 1 || last == 0) {
        return std::nullopt;
    }
    auto base = last - std::min(last, static_cast<std::size_t>(minutes));
    // A new queue, or one with a new leader, also begins at 0. That step counts only while it is fresh.
    while (base + k_brief < last && samples[base].messages == 0) {
        ++base;
    }
    // From its lowest point, and the latest of those.
    for (auto i = base; i < last; ++i) {
        base = samples[i].messages <= samples[base].messages ? i : base;
    }
    return base;
}

/// Of a queue that is not named for dead letters or errors, or is consumed all the same.
Role role_by_use(BacklogFacts const& facts, Backlog const& backlog, std::vector<std::size_t> const& consumed)
{
    if (facts.has_consumers || backlog.redelivered > 0) {
        return Role::work;
    }
    if (consumed.empty()) {
        return facts.samples.back().consumed > 0 ? Role::work : facts.is_bounded ? Role::buffer : Role::abandoned;
    }
    auto const first = consumed.size() > 1 && consumed[consumed.size() - 2] + 1 == consumed.back() ? consumed.back() - 1
                                                                                                   : consumed.back();
    bool const waited = first > 1 && facts.samples[first - 1].messages > 0 && facts.samples[first - 2].messages > 0;
    return backlog.was_brief && waited ? Role::batch : Role::work;
}

} // namespace

std::string_view to_string(Role role)
{
    static constexpr std::array<std::string_view, 6> k_names{"work",   "batch",  "dead_letters",
                                                             "errors", "buffer", "abandoned"};
    return k_names.at(static_cast<std::size_t>(role));
}

std::string_view to_string(Trend trend)
{
    static constexpr std::array<std::string_view, 5> k_names{"unknown", "resting", "steady", "growing", "deserted"};
    return k_names.at(static_cast<std::size_t>(trend));
}

Role role_by_name(std::string const& name)
{
    auto const words = name_words(name);
    auto const has = [&](std::initializer_list<char const*> wanted) {
        return std::ranges::any_of(wanted, [&](char const* one) { return words.contains(one); });
    };
    if (has({"dlq", "dlx", "dead", "deadletter", "deadletters", "parking", "parkinglot", "parked", "poison"})) {
        return Role::dead_letters;
    }
    return has({"error", "errors", "failed", "failures", "skipped"}) ? Role::errors : Role::work;
}

Backlog backlog_of(BacklogFacts const& facts)
{
    auto const named = facts.gets_dead_letters ? Role::dead_letters : role_by_name(facts.name);
    Backlog backlog{.role = facts.has_consumers ? Role::work : named, .messages = facts.messages};
    auto const& samples = facts.samples;
    if (samples.empty()) {
        return backlog;
    }
    auto const last = samples.size() - 1;
    auto const consumed = consumed_intervals(facts);
    backlog.was_brief = !consumed.empty() && (consumed.size() <= k_brief ||
                                              consumed[consumed.size() - 1 - k_brief] + k_brief != consumed.back());
    // Sending dead letters back takes a moment; a worker goes on.
    bool const was_kept_empty =
        backlog.role == Role::errors && !consumed.empty() && samples[consumed.back() - 1].messages == 0;
    if (backlog.role == Role::work || consumed.size() > k_brief || was_kept_empty) {
        backlog.redelivered = lasting_redeliveries(samples);
        backlog.role = role_by_use(facts, backlog, consumed);
    }
    auto const base = growth_base(facts);
    if (base) {
        auto const growth = samples.back().messages - samples[*base].messages;
        constexpr std::int64_t k_fluctuation = 10; // a buffer with a TTL varies by a share of its length
        bool const grows = growth > (backlog.role == Role::buffer ? samples.back().messages / k_fluctuation : 0);
        bool const is_read = backlog.role == Role::work || backlog.role == Role::batch;
        bool const is_early = samples_since_start(facts) < 2; // the only sample may be seconds old
        backlog.trend = grows ? Trend::growing : is_early ? Trend::unknown : is_read ? Trend::steady : Trend::resting;
        backlog.growth = grows ? static_cast<std::uint64_t>(growth) : 0;
        backlog.age = std::chrono::minutes(grows ? last - *base : 0);
    }
    if (backlog.role == Role::work && !facts.has_consumers && !consumed.empty() && last - consumed.back() < k_lately) {
        backlog.trend = Trend::deserted;
        backlog.age = std::chrono::minutes(last - consumed.back() + 1);
    }
    return backlog;
}

} // namespace rmqha::flow
