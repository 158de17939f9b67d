#pragma once

#include "base/stop.hpp"
#include "dumpfile/writer.hpp"
#include "messaging/consumer.hpp"
#include "messaging/return_guard.hpp"
#include "session/session.hpp"
#include "transfer/hint.hpp"
#include "transfer/queue_facts.hpp"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::transfer {

/// What a queue did with the messages that were given back.
struct Dropped {
    std::uint64_t messages = 0; ///< at its delivery limit; dead-lettered ones included
    std::string file{};         ///< the safety copy that was kept; empty: none
};

/// The one way to give messages back to a quorum queue, which drops those that have reached its delivery limit. Each
/// such message is written to a dump file in the state directory as it arrives; all are, if the limit is not known.
/// Takes 9 bytes of memory for each. For other queues it does nothing. Not thread-safe.
class SafetyCopy final : public messaging::ReturnGuard {
public:
    static constexpr auto k_key = "unsaved-messages"; ///< of --accept: read even if no copy can be written

    struct Options {
        std::optional<std::uint64_t> in_flight{}; ///< the most messages that are held at once; nothing: all
        std::set<std::string> accepted{};
        bool puts_back = true; ///< false for a real consumer, whose failures the limit is there to count
    };

    /// Throws Error(unavailable) if there is no room for the file. Warns of the files of runs that were killed.
    SafetyCopy(session::Session& session, QueueFacts facts, Options const& options);
    ~SafetyCopy() override;

    /// For each consumer of the queue. This must outlive it.
    void guard(messaging::ConsumeOptions& options);
    /// After the last consumer has ended, in whatever way. Publishes the messages that were dropped to the queue again.
    /// Where that fails, or they were dead-lettered or may still be there, it keeps the file, and reports that with the
    /// command that loads it. Later calls change nothing.
    Dropped const& finish() noexcept;

    void delivered(amqp::Delivery const& delivery) override;
    void acknowledged(std::uint64_t tag, bool multiple) override;
    void secure() override;
    void require_secure() override;
    void returned(bool by_nack) override;

private:
    void open();
    /// Notes an error instead of throwing it, and does nothing after one.
    void write(std::function<void(dumpfile::Writer&)> const& change);
    void compact();
    /// How many of the messages that went back are missing from the queue; nothing if that cannot be told.
    std::optional<std::uint64_t> count_missing();
    QueueCommand keep_file();
    void report(std::optional<std::uint64_t> dropped, std::uint64_t returned);

    session::Session& m_session;
    QueueFacts const m_facts;
    base::Stop const m_never; ///< the file is completed after an interrupt too
    bool const m_is_optional;
    bool const m_puts_back;
    bool const m_counts_nacks;
    std::optional<std::int64_t> m_at_risk_from; ///< this x-delivery-count; nothing: no message is at risk
    std::uint64_t m_room = 0;                   ///< bytes
    std::filesystem::path m_file;
    std::optional<dumpfile::Writer> m_writer;
    std::optional<base::Error> m_error; ///< why the file lacks messages
    bool m_is_synced = true;
    // One entry for each message at risk, in the order of the file.
    std::vector<std::uint64_t> m_tags;
    std::vector<bool> m_is_safe; ///< acknowledged, or given back without being counted
    std::size_t m_safe = 0;
    std::size_t m_first_open = 0; ///< earlier entries are settled, or of earlier channels
    std::uint64_t m_acknowledged = 0;
    bool m_is_finished = false;
    Dropped m_dropped;
};

/// A generous guess at the bytes that so many messages of the queue take in a file.
std::uint64_t room_for(session::Session& session, QueueFacts const& facts, std::uint64_t messages);

} // namespace rmqha::transfer
