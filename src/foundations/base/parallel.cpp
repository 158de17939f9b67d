#include "base/parallel.hpp"

#include <algorithm>
#include <exception>
#include <mutex>
#include <thread>

namespace rmqha::base {
namespace {

class JobQueue {
public:
    JobQueue(std::size_t count, Parallelism const& parallelism) : m_parallelism(parallelism), m_failures(count) {}

    void work(Job const& job, bool is_first_thread)
    {
        while (auto const index = take(is_first_thread)) {
            try {
                job(*index);
                std::scoped_lock const lock(m_mutex);
                m_outages = 0;
            } catch (Error const& error) {
                fail(*index, error);
            } catch (...) {
                std::scoped_lock const lock(m_mutex);
                m_exception = m_exception ? m_exception : std::current_exception();
            }
        }
    }

    Failures result()
    {
        if (m_exception) {
            std::rethrow_exception(m_exception);
        }
        return std::move(m_failures);
    }

private:
    std::optional<std::size_t> take(bool is_first_thread)
    {
        std::scoped_lock const lock(m_mutex);
        if (m_exception || m_next == m_failures.size() ||
            (!is_first_thread && m_parallelism.is_throttled && m_parallelism.is_throttled())) {
            return std::nullopt;
        }
        return m_next++;
    }

    void fail(std::size_t index, Error const& error)
    {
        std::scoped_lock const lock(m_mutex);
        m_failures[index] = error;
        if ((error.code() == ExitCode::unavailable || error.code() == ExitCode::timeout) &&
            ++m_outages >= 2 * m_parallelism.threads) {
            for (; m_next < m_failures.size(); ++m_next) {
                m_failures[m_next] = error;
            }
        }
    }

    Parallelism const& m_parallelism;
    std::mutex m_mutex; ///< for all that follows
    Failures m_failures;
    std::size_t m_next = 0;
    std::size_t m_outages = 0; ///< since the last success
    std::exception_ptr m_exception;
};

} // namespace

Failures run_parallel(std::size_t count, Parallelism const& parallelism, Job const& job)
{
    JobQueue queue(count, parallelism);
    {
        std::vector<std::jthread> others;
        while (others.size() + 1 < std::min(count, parallelism.threads)) {
            others.emplace_back([&] { queue.work(job, false); });
        }
        queue.work(job, true);
    }
    return queue.result();
}

void throw_first(Failures const& failures)
{
    for (auto const& failure : failures) {
        if (failure) {
            throw Error(*failure);
        }
    }
}

} // namespace rmqha::base
