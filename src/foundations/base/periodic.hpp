#pragma once

#include "base/clock.hpp"
#include "base/stop.hpp"

#include <functional>
#include <thread>

namespace rmqha::base {

/// Does `work` in a thread of its own, at once and then after each `pause`, until it is destroyed. A base::Error of one
/// round is dropped: the next round tries again.
class Periodic {
public:
    Periodic(Duration pause, std::function<void()> work);
    Periodic(Periodic const&) = delete;
    Periodic& operator=(Periodic const&) = delete;
    ~Periodic();

private:
    Stop m_stop;
    std::thread m_thread;
};

} // namespace rmqha::base
