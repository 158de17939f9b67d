#pragma once

#include "failover/token.hpp"

#include <functional>
#include <string>
#include <utility>

namespace rmqha::failover {

/// Where what was acted upon is kept, and who may act: RabbitMQ's word among several controllers (Leadership), or the
/// memory of one alone.
class Ledger {
public:
    Ledger() = default;
    Ledger(Ledger const&) = delete;
    Ledger& operator=(Ledger const&) = delete;
    virtual ~Ledger() = default;

    virtual bool leading() const = 0;
    virtual Token const& token() const = 0; ///< only while leading
    /// True when it is written down: then it may be done. Throws Interrupted.
    virtual bool record(Token next) = 0;
    virtual std::string problem() const = 0; ///< why it does not lead, when something is wrong; else empty
};

/// Of a controller that has no other beside it: leads always. `keep` is called with each new token, to write it where
/// it outlives the process.
class SoleLedger final : public Ledger {
public:
    explicit SoleLedger(
        Token token = {}, std::function<void()> keep = [] {})
        : m_token(std::move(token)), m_keep(std::move(keep))
    {
    }

    bool leading() const override { return true; }
    Token const& token() const override { return m_token; }
    bool record(Token next) override
    {
        next.number = m_token.number + 1;
        m_token = std::move(next);
        m_keep();
        return true;
    }
    std::string problem() const override { return {}; }

private:
    Token m_token;
    std::function<void()> m_keep;
};

} // namespace rmqha::failover
