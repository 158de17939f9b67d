#include "migration/own_messages.hpp"

#include "base/digest.hpp"
#include "base/file.hpp"

#include <fmt/format.h>

#include <fstream>

namespace rmqha::migration {

OwnMessages::OwnMessages(config::Settings const& settings)
    : m_file(base::state_home() / "default-exchange" /
             fmt::format("{:016x}", base::digest(settings.vhost, base::digest(config::cluster_label(settings)))))
{
}

std::uint64_t OwnMessages::count() const
{
    std::ifstream file(m_file);
    std::uint64_t sum = 0;
    for (std::uint64_t messages = 0; file >> messages;) {
        sum += messages;
    }
    return sum;
}

/// A line for each move, so that moves need no lock.
void OwnMessages::add(std::uint64_t messages) const
{
    if (messages > 0) {
        std::error_code ignored;
        std::filesystem::create_directories(m_file.parent_path(), ignored);
        std::ofstream(m_file, std::ios::app) << fmt::format("{}\n", messages);
    }
}

void OwnMessages::reset() const
{
    std::error_code ignored;
    std::filesystem::remove(m_file, ignored);
}

void OwnMessages::begin_run() const
{
    if (!has_unfinished_run()) {
        std::error_code ignored;
        std::filesystem::create_directories(m_file.parent_path(), ignored);
        std::ofstream(m_run_file) << '\n';
    }
}

void OwnMessages::end_run() const
{
    std::error_code ignored;
    std::filesystem::remove(m_run_file, ignored);
}

bool OwnMessages::has_unfinished_run() const
{
    std::error_code error;
    auto const begun = std::filesystem::last_write_time(m_run_file, error);
    return !error && std::filesystem::file_time_type::clock::now() - begun < std::chrono::hours(1);
}

} // namespace rmqha::migration
