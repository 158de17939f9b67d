#pragma once

#include "transfer/safety_copy.hpp"

namespace rmqha::transfer {

/// A SafetyCopy for a consumer that gives messages back only when something fails or ends early. It costs nothing until
/// a quorum queue delivers a message that was given back before, and never stops the consumer. Not thread-safe.
class LateSafetyCopy final : public messaging::ReturnGuard {
public:
    /// Guards the consumer with these options, which it must outlive.
    LateSafetyCopy(session::Session& session, messaging::ConsumeOptions& options);

    /// See SafetyCopy::finish().
    Dropped finish() noexcept;

    void delivered(amqp::Delivery const& delivery) override;
    bool awaits_rest() const override { return m_copy.has_value(); }
    void acknowledged(std::uint64_t tag, bool multiple) override;
    void secure() override;
    void require_secure() override {}
    void returned(bool by_nack) override;

private:
    session::Session& m_session;
    std::string m_queue;
    std::uint16_t m_prefetch;
    std::optional<SafetyCopy> m_copy;
};

} // namespace rmqha::transfer
