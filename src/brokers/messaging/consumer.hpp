#pragma once

#include "base/clock.hpp"
#include "client/connector.hpp"
#include "messaging/sink.hpp"
#include "messaging/stream_offset.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace rmqha::messaging {

class ConsumeRun;
class ReturnGuard;
class TemporaryQueue;

struct ConsumeOptions {
    std::string queue;
    std::optional<std::uint64_t> count;             ///< end after so many messages; one put back does not count
    std::optional<base::milliseconds> idle_timeout; ///< end when nothing came for so long, nor is to come again
    /// After the loss of a connection, how long the broker may keep what it had sent over that. Quorum queues of
    /// RabbitMQ 4.3 do so for 60 s when the consumer's node is gone (consumer_disconnected_timeout), every version
    /// until it misses the heartbeats of a connection that was cut.
    base::milliseconds return_time{75'000};
    std::uint16_t prefetch = 200; ///< messages the broker sends ahead of acknowledgements; 0: all it has
    bool auto_ack = false;        ///< let the broker forget each message as it is sent; has no effect beside `count`
    bool exclusive = false;       ///< be the queue's only consumer
    amqp::Table arguments;        ///< of basic.consume
    std::optional<StreamOffset> offset; ///< where in a stream to begin; without it the broker's default, "next"
    /// Outages in a row, without a message or a minute of connection between, before giving up; 0: never.
    int connection_attempts = 3;
    base::milliseconds retry_delay{1'000};
    /// How long at least a queue is waited for whose node is down, as a classic queue's is when it restarts.
    base::milliseconds queue_patience{120'000};
    /// While nothing comes, the queue is asked for so often. RabbitMQ 3.8 and 3.10 do not always tell the consumers of
    /// a quorum queue that it is deleted, and these would wait for ever (measured: up to half of them). One that is
    /// there again by then is known by messages that nobody consumes, if something had come from the old or it was
    /// asked for. One that is there again at once does not show: before 4.0 the broker's channel subscribes to it in
    /// our name, and then drops what it sends (queue_down_consumer_action in rabbit_channel; rabbitmq-server #11583).
    base::milliseconds look_after{30'000};
    base::TimePoint deadline = base::k_never; ///< when all must be done
    /// Fetch with basic.get instead of subscribing: slower, but an auto-delete queue survives it. Not for streams.
    bool poll = false;
    bool encoded_properties = false; ///< see amqp::Listener::wants_encoded_properties()
    /// In the end give back by basic.nack what has no verdict or was kept, instead of by closing the channel.
    bool nack_rest = false;
    /// What a lost channel had kept comes again. With this it is waited for, and counts only once towards `count`.
    bool rereads_kept = false;
    /// For a classic queue of which some messages are kept and others acknowledged, with a prefetch of 0. The broker
    /// searches all that a channel keeps for each acknowledgement, so the consumer takes a new one now and then.
    bool spreads_kept = false;
    base::Duration linger{};      ///< see amqp::Wait
    ReturnGuard* guard = nullptr; ///< may be null
    TemporaryQueue* temporary = nullptr; ///< in place of `queue`; may be null
    /// The messages that all consumers of a classic queue hold now; nothing for another queue, or if that is not
    /// known. May be null. Without it, the last acknowledgements can be lost when the queue is on another node.
    std::function<std::optional<std::uint64_t>()> count_unacknowledged{};

    /// With a count always: else the broker sends, and forgets, as much as it can.
    bool acknowledges() const { return !auto_ack || count; }
};

struct ConsumeSummary {
    std::uint64_t received = 0; ///< that the handler was done with
    std::uint64_t acknowledged = 0;
    std::uint64_t requeued = 0;
    std::uint64_t rejected = 0;
    std::uint64_t redelivered = 0; ///< of those given to the handler, marked by the broker as perhaps seen before
    std::uint64_t reconnects = 0;  ///< connections made after the first
    std::uint64_t cancelled = 0;   ///< subscriptions the broker ended
    /// Messages that a lost connection held, and that had not come again when nothing more was waited for. 0 where
    /// others consume too: they may have them.
    std::uint64_t missing = 0;
    std::uint64_t unsettled = 0; ///< at most so many acknowledgements had not reached the queue at the end
    /// Of a stream: what comes behind the last message that, with all before it, the handler was done with.
    std::optional<std::uint64_t> next_offset;
    base::Duration elapsed{};
};

/// Receives from a queue, over another node when one is lost. A message is acknowledged only after the handler said so:
/// at least once; of a stream, it goes on behind the last that was done with. Takes from the connection only while at
/// most some 64 MiB of messages are held. Not thread-safe.
class Consumer {
public:
    Consumer(client::Connector& connector, ConsumeOptions const& options, std::function<void(std::string const&)> note,
             base::Stop& stop, base::Clock& clock = base::system_clock());
    ~Consumer();

    /// Returns at `count`, `idle_timeout`, or when the handler wants no more. Throws base::Error when no node can be
    /// reached, the queue is no more, or (timeout) at the deadline; base::Interrupted; summary() tells how far it came.
    /// However it ends, what the handler is at may come to its end: until the deadline, or for some seconds after a
    /// stop and when the handler wants no more. What has no verdict then goes back to the queue.
    void run(Handler& handler);
    void run(Sink const& sink); ///< the same with a SinkHandler

    ConsumeSummary const& summary() const noexcept;

private:
    std::unique_ptr<ConsumeRun> m_run;
};

} // namespace rmqha::messaging
