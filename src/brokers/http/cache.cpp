#include "http/cache.hpp"

#include "base/stop.hpp"

namespace rmqha::http {
namespace {

constexpr std::chrono::seconds k_answer_lifetime{5}; // as old as the broker's statistics may be

std::string cache_key(Request const& request)
{
    return request.url + " " + request.credentials.user;
}

} // namespace

class Cache::Client final : public Transport {
public:
    explicit Client(Cache& cache) : m_cache(cache) {}

    std::vector<Result> perform(std::vector<Request> const& requests, base::TimePoint deadline,
                                base::Stop const& stop) override
    {
        return m_cache.perform(requests, deadline, stop);
    }

private:
    Cache& m_cache;
};

std::unique_ptr<Transport> Cache::make_transport()
{
    return std::make_unique<Client>(*this);
}

void Cache::forget(std::string_view part)
{
    std::scoped_lock const lock(m_mutex);
    ++m_generation;
    std::erase_if(m_answers, [&](auto const& one) { return one.first.contains(part); });
}

std::vector<Result> Cache::perform(std::vector<Request> const& requests, base::TimePoint deadline,
                                   base::Stop const& stop)
{
    constexpr int k_ok = 200;
    constexpr int k_not_found = 404;
    stop.throw_if_requested();
    std::vector<Result> results(requests.size());
    std::vector<Request> missing;
    std::vector<std::size_t> places;
    auto const now = m_options.clock.now();
    std::unique_lock lock(m_mutex);
    auto const generation = m_generation;
    std::erase_if(m_answers, [&](auto const& one) { return one.second.until <= now; });
    for (std::size_t i = 0; i < requests.size(); ++i) {
        auto const found = m_answers.find(cache_key(requests[i]));
        if (requests[i].method == "GET" && found != m_answers.end()) {
            results[i] = found->second.response;
        } else {
            missing.push_back(requests[i]);
            places.push_back(i);
        }
    }
    lock.unlock();
    auto answers = missing.empty() ? std::vector<Result>{} : send(missing, deadline, stop);
    lock.lock();
    for (std::size_t i = 0; i < answers.size(); ++i) {
        auto const* const response = std::get_if<Response>(&answers[i]);
        if (response == nullptr) {
            auto const node = missing[i].url.substr(0, missing[i].url.find("/api/"));
            std::erase_if(m_answers, [&](auto const& one) { return one.first.starts_with(node); });
        } else if ((response->status == k_ok || response->status == k_not_found) && generation == m_generation &&
                   missing[i].method == "GET" && m_options.keeps(missing[i].url)) {
            m_answers[cache_key(missing[i])] = {*response, now + k_answer_lifetime};
        }
        results[places[i]] = std::move(answers[i]);
    }
    return results;
}

std::vector<Result> Cache::send(std::vector<Request> const& requests, base::TimePoint deadline, base::Stop const& stop)
{
    std::unique_ptr<Transport> transport;
    if (std::scoped_lock const lock(m_mutex); m_idle.empty()) {
        transport = m_options.make_transport();
    } else {
        transport = std::move(m_idle.back());
        m_idle.pop_back();
    }
    auto results = transport->perform(requests, deadline, stop);
    std::scoped_lock const lock(m_mutex);
    m_idle.push_back(std::move(transport));
    return results;
}

} // namespace rmqha::http
