#include "procedure/lock.hpp"

#include "base/digest.hpp"
#include "base/error.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

namespace rmqha::procedure {

std::vector<base::FileLock> lock_out_others(std::filesystem::path const& folder, std::vector<std::string> addresses)
{
    std::ranges::sort(addresses); // of two that begin at once, one gets them all
    addresses.erase(std::unique(addresses.begin(), addresses.end()), addresses.end());
    auto const deadline = std::chrono::steady_clock::now() + std::chrono::seconds(1);
    std::vector<base::FileLock> locks;
    for (auto const& address : addresses) {
        auto const name = fmt::format("recover-{:016x}.lock", base::digest(address)); // of any letters and length
        try {
            locks.emplace_back(folder / name, deadline);
        } catch (base::Error const& error) {
            if (error.code() != base::ExitCode::timeout) {
                throw;
            }
            throw base::Error(base::ExitCode::unavailable, address + ": another rmqha command is making changes there",
                              "Wait for it to finish, or interrupt it.");
        }
    }
    return locks;
}

} // namespace rmqha::procedure
