#pragma once

#include "base/clock.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace rmqha::tunnel {

class Forwarder;

/// One ssh connection for each host, which all commands share (ControlMaster). It ends with this object or this
/// process, even if that is killed, and is opened again after it has broken. Thread-safe.
class SshMasters {
public:
    struct Master {
        std::string socket{};               ///< for ssh -S; empty: leave it to ssh and its configuration
        std::string errors{};               ///< what ssh said when it could not connect or log in
        std::vector<std::string> options{}; ///< that undo settings of the user's with which no command would work
    };

    SshMasters();
    SshMasters(SshMasters const&) = delete;
    SshMasters& operator=(SshMasters const&) = delete;
    ~SshMasters();

    /// `login`: ssh, its options, and the destination. A master of the user's own is left to do the job, since its
    /// login may have needed a second factor. Throws Interrupted.
    Master open(std::vector<std::string> const& login, base::TimePoint deadline, base::Stop const& stop);

private:
    Master connect(std::vector<std::string> const& login, base::TimePoint deadline, base::Stop const& stop);
    std::shared_ptr<Forwarder> forwarder_for(std::vector<std::string> const& login, base::TimePoint deadline,
                                             base::Stop const& stop);

    std::mutex m_mutex;
    std::map<std::vector<std::string>, std::shared_ptr<Forwarder>> m_masters; ///< null: none of ours is used
    std::map<std::vector<std::string>, std::vector<std::string>> m_options;
};

} // namespace rmqha::tunnel
