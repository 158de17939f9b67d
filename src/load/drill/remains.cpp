#include "drill/remains.hpp"

#include "base/advice.hpp"
#include "base/stop.hpp"
#include "output/console.hpp"

#include <fmt/format.h>

#include <mutex>
#include <utility>

namespace rmqha::drill {

namespace {

struct Current {
    std::mutex mutex;
    Remains const* remains = nullptr;
};

/// The last act sees nothing but this, from a thread of its own.
Current& current()
{
    static Current only;
    return only;
}

} // namespace

Remains::Remains(session::Session& session) : m_session(session)
{
    std::lock_guard const lock(current().mutex);
    current().remains = this;
    m_session.stop.set_last_act(tell);
}

Remains::~Remains()
{
    std::lock_guard const lock(current().mutex);
    m_session.stop.set_last_act(nullptr);
    current().remains = nullptr;
}

void Remains::set(std::vector<base::Advice> sentences)
{
    std::lock_guard const lock(current().mutex);
    m_sentences = std::move(sentences);
}

void Remains::tell() noexcept
{
    std::lock_guard const lock(current().mutex);
    if (auto const* const remains = current().remains) {
        for (auto const& sentence : remains->m_sentences) {
            remains->m_session.console.warn(sentence);
        }
    }
}

base::Advice broken_behind(FaultKind fault, std::string const& node)
{
    switch (fault) {
    case FaultKind::command:
        return fmt::format("{} was left broken by the --exec command; repair it manually", node);
    case FaultKind::restart:
        return base::advice("{} may still be starting; check {}", node, base::command("rmqha monitor status"));
    case FaultKind::drain:
        return base::advice("{} was left in maintenance mode; on its host, run: {}", node,
                            base::command("rabbitmq-upgrade revive"));
    default:
        return fmt::format("{} was left broken by {}; restart it", node, to_string(fault));
    }
}

} // namespace rmqha::drill
