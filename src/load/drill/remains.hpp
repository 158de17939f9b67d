#pragma once

#include "base/advice.hpp"
#include "drill/fault.hpp"
#include "session/session.hpp"

#include <string>
#include <vector>

namespace rmqha::drill {

/// What a drill would leave behind if it ended now: told when a second signal ends it at once. One at a time.
class Remains {
public:
    explicit Remains(session::Session& session);
    Remains(Remains const&) = delete;
    Remains& operator=(Remains const&) = delete;
    ~Remains();

    /// A sentence for each thing.
    void set(std::vector<base::Advice> sentences);

private:
    static void tell() noexcept; ///< a Stop::LastAct

    session::Session& m_session;
    std::vector<base::Advice> m_sentences;
};

/// Says that the node is still broken, and what helps it.
base::Advice broken_behind(FaultKind fault, std::string const& node);

} // namespace rmqha::drill
