#include "base/periodic.hpp"

#include "base/error.hpp"

namespace rmqha::base {

Periodic::Periodic(Duration pause, std::function<void()> work)
    : m_thread([this, pause, work = std::move(work)] {
          try {
              for (auto& clock = system_clock();; clock.sleep_until(clock.now() + pause, m_stop)) {
                  try {
                      work();
                  } catch (Error const&) {
                      continue;
                  }
              }
          } catch (Interrupted const&) {
              return;
          }
      })
{
}

Periodic::~Periodic()
{
    m_stop.request();
    m_thread.join();
}

} // namespace rmqha::base
