#include "flow/rounds.hpp"

#include "base/advice.hpp"
#include "management/batches.hpp"

#include <fmt/format.h>

namespace rmqha::flow {

void Rounds::request(std::string path, Take take)
{
    m_paths.push_back(std::move(path));
    m_takers.push_back(std::move(take));
}

void Rounds::send()
{
    constexpr std::size_t k_at_once = 50;
    management::ask_in_batches(m_paths, k_at_once, m_ask,
                               [this](std::size_t i, http::Result const& result) { m_takers[i](result); });
    m_paths.clear();
    m_takers.clear();
}

void Rounds::add_unknown(management::Problem const& problem, codes::Fact fact, std::string const& what,
                         std::string const& plugin)
{
    bool const absent = problem.kind == management::Problem::Kind::not_supported;
    bool const lasting = absent || problem.kind == management::Problem::Kind::permission;
    if (m_unknown.insert(what).second) {
        add_gap({lasting ? Gap::Kind::unsupported : Gap::Kind::failed, fact,
                 fmt::format("{} not known: {}", what, problem.reason),
                 absent && !plugin.empty() ? base::command("rabbitmq-plugins enable {}", plugin) : ""});
    }
}

} // namespace rmqha::flow
