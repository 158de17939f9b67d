#include "dumpfile/writer.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/units.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <system_error>
#include <utility>

namespace rmqha::dumpfile {

std::filesystem::path part_of(std::filesystem::path const& file)
{
    return file.string() + ".part";
}

Writer::Writer(std::filesystem::path file, FileHeader const& header, base::Stop const& stop)
    : m_file(std::move(file)), m_part(part_of(m_file))
{
    base::make_folders(m_part.parent_path());
    m_fd.reset(::open(m_part.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600));
    require(static_cast<bool>(m_fd));
    if (::flock(m_fd.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        throw base::Error(base::ExitCode::unavailable,
                          fmt::format("{}: another process is writing it", m_part.string()),
                          "Wait for it to end, or name another file.");
    }
    take_over(stop);
    if (m_contents.size == 0) {
        m_contents = {.header = header};
        m_block = k_first_line;
        append_record(m_block, header);
        sync();
        base::sync_folder(m_part);
    }
}

/// A block that was being written when the last run ended is cut off: none of its messages was acknowledged.
void Writer::take_over(base::Stop const& stop)
{
    auto checked = check_file(m_part, stop);
    if (checked.damage && !checked.damage->is_cut()) {
        throw base::Error(
            base::ExitCode::data, checked.damage->what(),
            base::advice("It cannot be continued: name another file. `{}` loads the messages before the damage.",
                         base::command("rmqha queue load --accept damaged")));
    }
    m_contents = std::move(checked.contents);
    require(::ftruncate(m_fd.get(), static_cast<off_t>(m_contents.size)) == 0);
}

void Writer::require(bool succeeded)
{
    if (!succeeded && m_error == 0) {
        m_error = errno;
    }
    if (m_error != 0) {
        base::fail(base::ExitCode::unavailable, "cannot write {}: {}", m_part.string(),
                   std::generic_category().message(m_error));
    }
}

void Writer::write_block()
{
    require(true);
    if (m_block.empty()) {
        return;
    }
    auto const member = gzip_member(m_block);
    m_block.clear();
    for (std::string_view rest = member; !rest.empty();) {
        auto const written = ::write(m_fd.get(), rest.data(), rest.size());
        require(written >= 0 || errno == EINTR);
        rest.remove_prefix(written > 0 ? static_cast<std::size_t>(written) : 0);
    }
    m_contents.size += member.size();
}

void Writer::reserve(std::uint64_t bytes)
{
    constexpr std::uint64_t k_most_allocated = 256U << 20U;
    auto room = UINT64_MAX;
    if (struct statvfs disk{}; ::fstatvfs(m_fd.get(), &disk) == 0 && disk.f_blocks > 0) {
        room = std::uint64_t{disk.f_bavail} * disk.f_frsize;
    }
    if (rlimit limit{}; ::getrlimit(RLIMIT_FSIZE, &limit) == 0) {
        room = std::min<std::uint64_t>(room, limit.rlim_cur - std::min<std::uint64_t>(limit.rlim_cur, m_contents.size));
    }
    if (room < bytes) {
        base::fail(base::ExitCode::unavailable, "cannot write {}: it needs room for {}, and has {}", m_part.string(),
                   base::format_size(bytes), base::format_size(room));
    }
    require(::fallocate(m_fd.get(), FALLOC_FL_KEEP_SIZE, static_cast<off_t>(m_contents.size),
                        static_cast<off_t>(std::clamp<std::uint64_t>(bytes, 1, k_most_allocated))) == 0 ||
            (errno != ENOSPC && errno != EDQUOT));
}

void Writer::begin_queue(QueueHeader const& header)
{
    append_record(m_block, header);
    m_contents.sections.push_back({.header = header});
}

void Writer::add(amqp::Delivery const& message)
{
    constexpr std::size_t k_block_size = 1U << 20U;
    auto const start = m_block.size();
    append_record(m_block, message);
    m_contents.sections.back().totals.add(std::string_view(m_block).substr(start), message.body.size());
    if (m_block.size() >= k_block_size) {
        write_block();
    }
}

void Writer::end_queue(QueueEnd end)
{
    auto& section = m_contents.sections.back();
    end.totals = section.totals;
    section.end = end;
    append_record(m_block, end);
    write_block();
}

void Writer::sync()
{
    write_block();
    require(::fdatasync(m_fd.get()) == 0);
}

void Writer::end_file()
{
    if (!std::exchange(m_contents.ended, true)) {
        append_record(m_block, FileEnd{m_contents.sections.size(), m_contents.messages()});
    }
    write_block();
    require(::ftruncate(m_fd.get(), static_cast<off_t>(m_contents.size)) == 0); // frees what was reserved
    sync();
}

void Writer::publish()
{
    bool renamed = ::renameat2(AT_FDCWD, m_part.c_str(), AT_FDCWD, m_file.c_str(), RENAME_NOREPLACE) == 0;
    if (!renamed && errno == EINVAL) { // NFS, among others, does not have the flag
        renamed = ::access(m_file.c_str(), F_OK) != 0 && ::rename(m_part.c_str(), m_file.c_str()) == 0;
        errno = !renamed && errno == EINVAL ? EEXIST : errno;
    }
    if (!renamed) {
        base::fail(base::ExitCode::unavailable, "cannot rename {} to {}: {}", m_part.string(), m_file.string(),
                   std::generic_category().message(errno));
    }
    base::sync_folder(m_file);
}

void Writer::discard() noexcept
{
    ::unlink(m_part.c_str());
}

} // namespace rmqha::dumpfile
