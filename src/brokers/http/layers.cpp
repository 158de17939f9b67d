#include "http/layers.hpp"

#include "base/secret_source.hpp"

#include <algorithm>
#include <numeric>

namespace rmqha::http {

namespace {

using Places = std::vector<std::size_t>;

Places all_places(std::vector<Request> const& requests)
{
    Places places(requests.size());
    std::iota(places.begin(), places.end(), 0U);
    return places;
}

class TunnelLayer final : public Transport {
public:
    explicit TunnelLayer(std::unique_ptr<Transport> direct) : m_direct(std::move(direct)) {}

    void disconnect() override { m_direct->disconnect(); }

    std::vector<Result> perform(std::vector<Request> const& requests, base::TimePoint deadline,
                                base::Stop const& stop) override
    {
        if (std::ranges::none_of(requests, [](Request const& one) { return one.route.tunnel != nullptr; })) {
            return m_direct->perform(requests, deadline, stop);
        }
        std::vector<Result> results(requests.size());
        auto places = all_places(requests);
        send(requests, places, results, deadline, stop);
        std::erase_if(places, [&](std::size_t i) {
            auto const* const fault = std::get_if<Fault>(&results[i]);
            return fault == nullptr || fault->kind != FaultKind::tunnel || requests[i].method != "GET";
        });
        if (!places.empty() && std::chrono::steady_clock::now() + k_least_time < deadline) {
            send(requests, places, results, deadline, stop);
        }
        return results;
    }

private:
    /// With less, a node would look silent because the tunnel has used up its time.
    static constexpr std::chrono::milliseconds k_least_time{500};

    void send(std::vector<Request> const& requests, Places const& places, std::vector<Result>& results,
              base::TimePoint deadline, base::Stop const& stop)
    {
        auto const start = std::chrono::steady_clock::now();
        auto const open_by = start + (deadline - start) / 3 * 2;
        for (auto const i : places) {
            if (auto const& route = requests[i].route; route.tunnel) {
                route.tunnel->prepare(route.target);
            }
        }
        Places sent;
        std::vector<Request> batch;
        for (auto const i : places) {
            auto request = requests[i];
            try {
                auto& route = request.route;
                route.entry = route.tunnel ? route.tunnel->entry(route.target, open_by, stop) : route.entry;
                sent.push_back(i);
                batch.push_back(std::move(request));
            } catch (base::TunnelError const& error) {
                results[i] = blamed({.kind = FaultKind::refused, .reason = {}}, error);
            }
        }
        auto const began = std::chrono::steady_clock::now();
        auto answers = m_direct->perform(batch, deadline, stop);
        diagnose(batch, answers, began, stop);
        for (std::size_t k = 0; k < sent.size(); ++k) {
            results[sent[k]] = std::move(answers[k]);
        }
    }

    /// Asks the tunnel once for each target that failed.
    static void diagnose(std::vector<Request> const& requests, std::vector<Result>& results, base::TimePoint began,
                         base::Stop const& stop)
    {
        auto const ended = std::chrono::steady_clock::now();
        std::vector<std::pair<Route const*, std::optional<base::TunnelError>>> known;
        for (std::size_t i = 0; i < requests.size(); ++i) {
            auto* const fault = std::get_if<Fault>(&results[i]);
            auto const& route = requests[i].route;
            if (fault == nullptr || !route.tunnel) {
                continue;
            }
            auto found = std::ranges::find_if(known, [&](auto const& one) {
                return one.first->tunnel == route.tunnel && one.first->target == route.target;
            });
            if (found == known.end()) {
                bool const timed_out = fault->kind == FaultKind::timed_out;
                found =
                    known.emplace(found, &route, route.tunnel->diagnose({route.target, began, ended, timed_out}, stop));
            }
            if (found->second) {
                *fault = blamed(*fault, *found->second);
            }
        }
    }

    /// The kind of a node's fault stays: it decides whether the request may have been carried out.
    static Fault blamed(Fault fault, base::TunnelError const& error)
    {
        fault.reason = error.what();
        if (error.cause() == base::TunnelError::Cause::tunnel) {
            fault.kind = FaultKind::tunnel;
            fault.hint = error.hint();
        }
        return fault;
    }

    std::unique_ptr<Transport> m_direct;
};

class LoginLayer final : public Transport {
public:
    explicit LoginLayer(std::unique_ptr<Transport> inner) : m_inner(std::move(inner)) {}

    void disconnect() override { m_inner->disconnect(); }

    std::vector<Result> perform(std::vector<Request> const& given, base::TimePoint deadline,
                                base::Stop const& stop) override
    {
        auto requests = given;
        for (auto& request : requests) {
            request.credentials.password = request.credentials.secret();
        }
        auto results = m_inner->perform(requests, deadline, stop);
        auto const refused_at = std::chrono::steady_clock::now();
        Places places;
        std::vector<Request> again;
        for (auto const i : all_places(requests)) {
            auto& login = requests[i].credentials;
            if (login.source && is_login_refused(results[i]) && login.source->replace(login.password, stop)) {
                login.password = login.secret();
                places.push_back(i);
                again.push_back(requests[i]);
            }
        }
        if (!again.empty() && refused_at < deadline) {
            auto answers = m_inner->perform(again, deadline + (std::chrono::steady_clock::now() - refused_at), stop);
            for (std::size_t k = 0; k < places.size(); ++k) {
                results[places[k]] = std::move(answers[k]);
            }
        }
        for (auto const i : all_places(requests)) {
            if (auto const& login = requests[i].credentials; login.source && is_login_refused(results[i])) {
                std::get<Response>(results[i]).refusal = login.source->why_refused(login.password);
            }
        }
        return results;
    }

private:
    std::unique_ptr<Transport> m_inner;
};

} // namespace

bool is_login_refused(Result const& result)
{
    auto const* const response = std::get_if<Response>(&result);
    auto const says = [&](char const* words) { return response->body.contains(words); };
    return response != nullptr && response->status == 401 && (!says("not_authorised") || says("\"Login failed\""));
}

std::unique_ptr<Transport> with_tunnels(std::unique_ptr<Transport> direct)
{
    return std::make_unique<TunnelLayer>(std::move(direct));
}

std::unique_ptr<Transport> with_renewed_logins(std::unique_ptr<Transport> inner)
{
    return std::make_unique<LoginLayer>(std::move(inner));
}

} // namespace rmqha::http
