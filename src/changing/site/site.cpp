#include "site/site.hpp"

#include "base/json.hpp"
#include "config/configuration.hpp"
#include "health/object.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"
#include "session/tags.hpp"
#include "site/parameter_parts.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::site {
namespace {

std::string parameter_path(std::string const& name)
{
    return "/api/global-parameters/" + name;
}

} // namespace

struct Site::Vhost {
    Vhost(session::Session& site, std::string const& name, std::string const& command)
        : own(site, {.vhost = name, .context = {}}, site.stop), amqp(own, {.command = command, .quiet = true})
    {
    }

    session::OtherSession own;
    session::Amqp amqp;
};

Site::Site(session::Session& session, std::string context, std::string command)
    : m_parent(session), m_name(std::move(context)), m_command(std::move(command))
{
    session.configuration().context(m_name);
}

Site::~Site() = default;

std::string Site::title() const
{
    return fmt::format("site \"{}\"", m_name);
}

std::string const& Site::user()
{
    if (m_user.empty()) {
        m_user = api().get(management::path::k_whoami, management::read_whoami, title()).name;
    }
    return m_user;
}

session::Session& Site::session()
{
    if (!m_session) {
        m_session = std::make_unique<session::OtherSession>(
            m_parent, session::Elsewhere{.vhost = {}, .context = m_name}, m_parent.stop);
    }
    return *m_session;
}

Site::Vhost& Site::vhost_of(std::string const& name)
{
    auto& vhost = m_vhosts[name];
    if (!vhost) {
        vhost = std::make_unique<Vhost>(session(), name, m_command);
    }
    return *vhost;
}

session::Session& Site::session(std::string const& vhost)
{
    return vhost_of(vhost).own;
}

client::Connector& Site::connector(std::string const& vhost)
{
    return vhost_of(vhost).amqp.connector();
}

session::Management& Site::api()
{
    if (!m_api) {
        m_api = std::make_unique<session::Management>(session(), m_timeout);
    }
    m_api->limit(session(), m_timeout);
    return *m_api;
}

void Site::send(management::Write const& request, std::string const& subject)
{
    auto const answer = management::read_written(api().write(request));
    auto const* const problem = management::problem_of(answer);
    if (problem != nullptr &&
        (request.method != "DELETE" || problem->kind != management::Problem::Kind::not_supported)) {
        api().fail(*problem, fmt::format("{}: {}", title(), subject));
    }
}

void Site::call(std::string const& vhost, session::Amqp::Request const& request)
{
    vhost_of(vhost).amqp.call(title(), request);
}

void Site::declare_quorum_queue(std::string const& vhost, std::string const& queue)
{
    call(vhost, [&](amqp::Channel& channel, base::TimePoint deadline) {
        channel.declare_queue({.name = queue, .arguments = {{"x-queue-type", {std::string("quorum")}}}}, deadline);
    });
}

void Site::disconnect()
{
    for (auto const& entry : m_vhosts) {
        entry.second->amqp.disconnect();
    }
}

bool Site::try_delete_queue(std::string const& vhost, std::string const& queue)
{
    return vhost_of(vhost).amqp.try_delete_queue(queue);
}

std::optional<amqp::QueueState> Site::queue_state(std::string const& vhost, std::string const& queue)
{
    try {
        return vhost_of(vhost).amqp.find_queue(queue);
    } catch (base::Error const& error) {
        throw base::Error(error.code(), fmt::format("{}: {}", title(), error.what()), error.hint());
    }
}

std::optional<std::string> Site::read_parameter(std::string const& name)
{
    constexpr auto k_timeout = std::chrono::seconds(8); // this is how a dead site is noticed
    auto& client = api();
    client.limit(session(), k_timeout);
    nlohmann::json answer;
    try {
        answer = client.find_json(parameter_path(name), fmt::format("global parameter \"{}\"", name));
    } catch (base::Error const& error) {
        if (error.code() == base::ExitCode::denied) {
            session::require_tag(session(), "a pair of sites", "administrator");
        }
        throw;
    }
    if (answer.is_null()) {
        return std::nullopt;
    }
    auto const* const value = management::member(answer, "value");
    if (value == nullptr) {
        api().fail(management::unreadable("a parameter"), title());
    }
    return base::json_text(*value);
}

std::uint64_t Site::ready_in(std::string const& vhost, std::string const& queue)
{
    return queue_state(vhost, queue).value_or(amqp::QueueState{}).messages;
}

std::optional<std::string> Site::parameter(std::string const& name)
{
    constexpr int k_most_tries = 3; // another host may replace the parts meanwhile
    for (int tries = 0; tries < k_most_tries; ++tries) {
        auto head = read_parameter(name);
        auto const& parts = m_parts[name] = head ? parts_named_in(*head) : std::vector<std::string>{};
        if (parts.empty()) {
            return head;
        }
        if (auto whole = joined_parts(parts, [this](auto const& part) { return read_parameter(part); })) {
            return whole;
        }
    }
    throw base::Error(base::ExitCode::data,
                      fmt::format(R"({}: a part of global parameter "{}" is missing)", title(), name),
                      "Restore it from definitions that RabbitMQ has exported; rmqha's backups leave it out.");
}

void Site::set_parameter(std::string const& name, std::string const& json)
{
    auto const split = split_parameter(name, json);
    for (auto const& [part, text] : split.parts) {
        write_parameter(part, text);
    }
    write_parameter(name, split.head);
    for (auto const& part : std::exchange(m_parts[name], parts_named_in(split.head))) {
        if (!split.parts.contains(part)) {
            delete_parameter(part);
        }
    }
}

void Site::clear_parameter(std::string const& name)
{
    if (auto const head = m_parts.contains(name) ? std::nullopt : read_parameter(name)) {
        m_parts[name] = parts_named_in(*head);
    }
    delete_parameter(name);
    for (auto const& part : std::exchange(m_parts[name], {})) {
        delete_parameter(part);
    }
}

void Site::write_parameter(std::string const& name, std::string const& json)
{
    send({.method = "PUT", .path = parameter_path(name), .body = fmt::format(R"({{"value":{}}})", json)},
         fmt::format("global parameter \"{}\"", name));
}

void Site::delete_parameter(std::string const& name)
{
    send({.method = "DELETE", .path = parameter_path(name), .repeatable = true},
         fmt::format("global parameter \"{}\"", name));
}

bool is_site_failure(base::Error const& error)
{
    return error.code() == base::ExitCode::unavailable || error.code() == base::ExitCode::timeout;
}

void pause(session::Session& session, base::Duration time)
{
    if (session.clock.now() >= session.deadline(base::milliseconds::max())) {
        throw base::Error(base::ExitCode::timeout, "the deadline has passed");
    }
    session.clock.sleep_until(session.clock.now() + time, session.stop);
}

std::string queue_title(std::string const& vhost, std::string const& queue)
{
    return health::Object::of_queue(vhost, queue).text();
}

} // namespace rmqha::site
