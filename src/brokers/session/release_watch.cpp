#include "session/release_watch.hpp"

#include "output/console.hpp"
#include "release/catalog.hpp"
#include "release/releases.hpp"

#include <fmt/format.h>

namespace rmqha::session {

class ReleaseWatch::Transport final : public http::Transport {
public:
    explicit Transport(ReleaseWatch& watch) : m_watch(watch), m_transport(watch.m_network.make_transport()) {}

    void disconnect() override { m_transport->disconnect(); }

    std::vector<http::Result> perform(std::vector<http::Request> const& requests, base::TimePoint deadline,
                                      base::Stop const& stop) override
    {
        auto results = m_transport->perform(requests, deadline, stop);
        for (std::size_t i = 0; i < results.size(); ++i) {
            auto const* const response = std::get_if<http::Response>(&results[i]);
            if (response != nullptr &&
                (requests[i].url.contains("/api/overview") || requests[i].url.ends_with("/api/definitions"))) {
                m_watch.check(response->body);
            }
        }
        return results;
    }

private:
    ReleaseWatch& m_watch;
    std::unique_ptr<http::Transport> m_transport;
};

std::unique_ptr<http::Transport> ReleaseWatch::make_transport()
{
    return std::make_unique<Transport>(*this);
}

/// Definitions can be too large to parse twice.
void ReleaseWatch::check(std::string_view answer)
{
    constexpr std::string_view k_key = R"("rabbitmq_version")";
    auto const key = answer.find(k_key);
    if (key == std::string_view::npos) {
        return;
    }
    answer.remove_prefix(answer.find('"', key + k_key.size()) + 1);
    auto const reported = answer.substr(0, answer.find('"'));
    auto const newest = release::releases().back().series;
    auto const version = release::parse_version(reported);
    auto const known = version ? release::Catalog::of({std::min(version->series, newest)}) : std::nullopt;
    bool const is_newer_patch = m_step == Step::patch && known && *version > known->version();
    if (version && (version->series > newest || is_newer_patch)) {
        std::call_once(m_warned, [&] {
            m_console.warn(fmt::format("RabbitMQ {} is newer than this rmqha, which treats it as {}; check the result",
                                       reported, is_newer_patch ? to_string(known->version()) : to_string(newest)));
        });
    }
}

} // namespace rmqha::session
