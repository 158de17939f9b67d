#include "cmd/cli/options.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/cluster/deployment.hpp"
#include "cmd/page/parts.hpp"

#include "base/certificate_remedies.hpp"
#include "base/error.hpp"
#include "base/file.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "deploy/certificates_conf.hpp"
#include "deploy/names.hpp"
#include "health/certificates.hpp"
#include "health/snapshots.hpp"
#include "local/certificates.hpp"
#include "management/users.hpp"
#include "output/json.hpp"
#include "output/table.hpp"
#include "output/text.hpp"
#include "session/management.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <memory>
#include <set>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;
using health::is_secured;
namespace fs = std::filesystem;
using namespace std::chrono_literals;

constexpr char const* k_authority = "ca.pem";
constexpr char const* k_authority_key = "ca-key.pem";

struct TlsInitOptions {
    std::vector<std::string> hosts;
    std::vector<std::string> names;
    std::string folder = "tls";
    int days = 825; ///< what Apple's and other clients accept at most
    bool renew = false;
};

struct MadeFile {
    std::string path;
    bool made = false;
};

/// Makes what is missing; with `renew` also what is there.
class Certificates {
public:
    Certificates(Context& context, TlsInitOptions const& options) : m_context(context), m_options(options) {}

    std::vector<MadeFile> make()
    {
        local::CertificateFiles const authority{.certificate = k_authority, .key = k_authority_key};
        require_key(authority);
        make_one(authority, false,
                 local::authority_command("authority of " + m_options.hosts.front(), authority, m_options.folder));
        for (auto const& host : m_options.hosts) {
            local::CertificateFiles const files{.certificate = host + "/cert.pem", .key = host + "/key.pem"};
            std::vector<std::string> names{host, "localhost", "127.0.0.1"}; // also for tools on the host itself
            names.insert(names.end(), m_options.names.begin(), m_options.names.end());
            make_one(files, m_options.renew,
                     local::certificate_command({.name = host,
                                                 .hosts = names,
                                                 .authority = authority,
                                                 .files = files,
                                                 .folder = m_options.folder,
                                                 .days = m_options.days}));
        }
        return std::move(m_files);
    }

private:
    fs::path path_of(std::string const& file) const { return fs::path(m_options.folder) / file; }

    /// An authority whose key is kept elsewhere signs nothing here, and a new one would replace it everywhere.
    void require_key(local::CertificateFiles const& authority) const
    {
        if (fs::exists(path_of(authority.certificate)) && !fs::exists(path_of(authority.key))) {
            throw Error(
                ExitCode::config,
                fmt::format("{}: missing, the key of {}", path_of(authority.key).string(), authority.certificate),
                "Put it there, or choose a new directory for a new authority.");
        }
    }

    void make_one(local::CertificateFiles const& files, bool again, base::Command const& command)
    {
        bool const makes = again || !fs::exists(path_of(files.certificate)) || !fs::exists(path_of(files.key));
        m_files.push_back({files.certificate, makes});
        if (makes && !m_context.dry_run()) {
            base::make_folders(path_of(files.certificate).parent_path());
            local::make_certificate(command, m_context.clock.now() + 30s, m_context.stop);
        }
    }

    Context& m_context;
    TlsInitOptions const& m_options;
    std::vector<MadeFile> m_files;
};

ExitCode init_tls(Context& context, TlsInitOptions const& options)
{
    for (auto const* const names : {&options.hosts, &options.names}) {
        for (auto const& name : *names) {
            deploy::require_name("host", name, ".:");
        }
    }
    auto files = Certificates(context, options).make();
    auto const conf = fs::path(options.folder) / "tls.conf";
    files.push_back({"tls.conf", !fs::exists(conf)});
    if (files.back().made && !context.dry_run()) {
        base::write_file(conf, std::string(deploy::tls_conf()), 0644);
    }
    std::vector<base::Advice> const next{
        base::command("rmqha cluster tls install {}", options.folder), base::command("rmqha cluster rolling-restart"),
        base::command("rmqha cluster tls check --authority {}/ca.pem", options.folder)};
    if (!context.wants_table()) {
        auto json = output::document({{"dry_run", context.dry_run()},
                                      {"folder", options.folder},
                                      {"files", nlohmann::ordered_json::array()},
                                      {"next", next}});
        for (auto const& file : files) {
            json["files"].push_back({{"path", file.path}, {"state", file.made ? "written" : "kept"}});
        }
        answer_json(context, with_changed(context, json, std::ranges::any_of(files, &MadeFile::made)));
        return ExitCode::ok;
    }
    std::string text = fmt::format("{}{}:\n", context.dry_run() ? "would write to " : "", options.folder);
    for (auto const& file : files) {
        text += fmt::format("  {}  {}\n", file.made ? context.dry_run() ? "new    " : "written" : "kept   ", file.path);
    }
    text += fmt::format("{}/{} signs certificates that all clients trust: keep it away from the nodes.\n\nNext:\n",
                        options.folder, k_authority_key);
    for (auto const& step : next) {
        text += fmt::format("  {}\n", step.text());
    }
    context.console.answer(text);
    return ExitCode::ok;
}

struct TlsCheckOptions {
    std::string authority;
    int days = 30;
};

/// Where clients find the node: as configured, else by its name.
std::string host_of_node(config::Settings const& settings, std::vector<std::string> const& names,
                         std::string const& node)
{
    auto const found = std::ranges::find(names, node);
    return found != names.end() ? settings.nodes[static_cast<std::size_t>(found - names.begin())].host
                                : node.substr(node.find('@') + 1);
}

/// The members for which no certificate can be checked.
struct UncheckedNodes {
    std::vector<std::string> without_tls;
    std::vector<std::string> silent; ///< they report no listener at all
};

UncheckedNodes unchecked_nodes(Context& context, session::Management& api,
                               std::vector<management::Listener> const& listeners)
{
    auto const names = known_names(context);
    std::set<std::string> members(names.begin(), names.end());
    auto const nodes = management::read_nodes(api.get(management::path::k_nodes));
    for (auto const& node : value_of(nodes) != nullptr ? *value_of(nodes) : std::vector<management::Node>{}) {
        members.insert(node.name);
    }
    std::map<std::string, bool> has_tls;
    for (auto const& listener : listeners) {
        members.insert(listener.node);
        has_tls[listener.node] = has_tls[listener.node] || is_secured(listener.protocol);
    }
    UncheckedNodes unchecked;
    for (auto const& name : members) {
        if (auto const found = has_tls.find(name); found == has_tls.end()) {
            unchecked.silent.push_back(name);
        } else if (!found->second) {
            unchecked.without_tls.push_back(name);
        }
    }
    return unchecked;
}

struct CheckedListener {
    std::string node;
    health::TlsListener listener;
    std::vector<std::string> problems{};
    base::Advice remedy{};

    amqp::ServedCertificate served() const { return listener.served.value_or(amqp::ServedCertificate{}); }
};

std::vector<CheckedListener> secured_listeners(Context& context, std::vector<management::Listener> const& listeners)
{
    auto const& settings = context.settings();
    auto const names = known_names(context);
    std::vector<CheckedListener> secured;
    for (auto const& listener : listeners) {
        if (is_secured(listener.protocol)) {
            auto const host = host_of_node(settings, names, listener.node);
            auto const& name = settings.tls.server_name.empty() ? host : settings.tls.server_name;
            secured.push_back({listener.node, {listener.protocol, {host, listener.port, name}}});
        }
    }
    std::ranges::stable_sort(secured, {}, &CheckedListener::node);
    return secured;
}

void check_all(Context& context, std::vector<CheckedListener>& all, TlsCheckOptions const& options)
{
    std::vector<health::TlsListener*> listeners;
    for (auto& one : all) {
        one.listener.question.authorities =
            options.authority.empty() ? context.settings().tls.cacert : options.authority;
        listeners.push_back(&one.listener);
    }
    health::meet(listeners, context.clock.now() + 10s, context.stop);
    auto const now = context.clock.wall();
    for (auto& one : all) {
        for (auto const& fault : faults_of(one.listener, now)) {
            one.problems.push_back(fault.text);
            one.remedy = one.remedy.empty() ? fault.remedy : one.remedy;
        }
        if (auto const end = one.served().expires; !one.listener.served) {
            one.problems.push_back("not known: " + one.listener.why_unknown);
        } else if (end > now && *end <= now + std::chrono::days(options.days)) {
            one.problems.push_back(fmt::format("expires in {} days", (*end - now) / std::chrono::days(1)));
            one.remedy = one.remedy.empty() ? base::k_renew_certificate : one.remedy;
        }
        one.remedy =
            one.remedy.empty() ? "" : health::with_reload(one.remedy, one.node).reaching(health::reach_of(context));
    }
}

std::string expiry_text(amqp::ServedCertificate const& served)
{
    return served.expires ? base::format_time(*served.expires).substr(0, 10) : "-";
}

void show_checked(Context& context, std::vector<CheckedListener> const& all, UncheckedNodes const& unchecked)
{
    if (!context.wants_table()) {
        auto json = output::document({{"listeners", nlohmann::ordered_json::array()},
                                      {"nodes_without_tls", unchecked.without_tls},
                                      {"nodes_not_checked", unchecked.silent}});
        for (auto const& one : all) {
            json["listeners"].push_back(
                {{"node", one.node},
                 {"protocol", one.listener.protocol},
                 {"port", one.listener.question.port},
                 {"subject", one.served().subject},
                 {"expires",
                  one.served().expires ? nlohmann::ordered_json(base::format_time(*one.served().expires)) : nullptr},
                 {"problems", one.problems},
                 {"remedy", one.remedy}});
        }
        answer_json(context, json);
        return;
    }
    output::Table table(
        {output::Table::nodes("NODE"), {"LISTENER"}, {"EXPIRES"}, {.heading = "CERTIFICATE", .wraps = true}});
    for (auto const& one : all) {
        auto const text = one.problems.empty() ? std::string("good") : fmt::format("{}", fmt::join(one.problems, "; "));
        auto const style = one.problems.empty()  ? output::Style::good
                           : one.listener.served ? output::Style::bad
                                                 : output::Style::warning;
        table.add({one.node,
                   fmt::format("{}:{}", one.listener.protocol, one.listener.question.port),
                   expiry_text(one.served()),
                   {text, style}});
    }
    for (auto const& node : unchecked.without_tls) {
        table.add({node, "-", "-", {"no listener with TLS", output::Style::bad}});
    }
    for (auto const& node : unchecked.silent) {
        table.add({node, "-", "-", {"not known: the node reports no listener", output::Style::warning}});
    }
    auto const layout = context.console.layout();
    context.console.answer(table.render(layout));
    std::set<base::Advice> said;
    for (auto const& one : all) {
        if (!one.remedy.empty() && said.insert(one.remedy).second) {
            context.console.answer(next_step_lines(one.remedy, layout.width));
        }
    }
}

/// Without the management API, whose own certificate may be what keeps rmqha out, the ports of the context are left.
ExitCode check_own_listeners(Context& context, TlsCheckOptions const& options, Error const& refusal)
{
    std::vector<CheckedListener> all;
    for (auto const& node : context.settings().nodes) {
        for (auto const& listener : health::own_listeners(node, context.settings().tls)) {
            all.push_back({node.name.empty() ? config::label(node) : node.name, listener});
        }
    }
    check_all(context, all, options);
    if (std::ranges::all_of(all, &base::Advice::empty, &CheckedListener::remedy)) {
        throw Error(refusal);
    }
    context.console.warn("the management API cannot be asked for further listeners");
    show_checked(context, all, {});
    return ExitCode::no;
}

ExitCode check_tls(Context& context, TlsCheckOptions const& options)
{
    session::Management api(context, 10s);
    std::vector<management::Listener> listeners;
    try {
        listeners = api.get(management::path::k_listeners, management::read_listeners, "listeners");
    } catch (Error const& error) {
        return check_own_listeners(context, options, error);
    }
    auto const unchecked = unchecked_nodes(context, api, listeners);
    auto all = secured_listeners(context, listeners);
    check_all(context, all, options);
    if (all.empty()) {
        throw Error(ExitCode::no, "no node has a listener with TLS",
                    "To set it up: " + base::command("rmqha cluster tls init HOST..."));
    }
    show_checked(context, all, unchecked);
    bool const bad = std::ranges::any_of(all, [](auto const& one) { return !one.remedy.empty(); });
    bool const open = std::ranges::any_of(all, [](auto const& one) { return !one.listener.served; });
    return bad || !unchecked.without_tls.empty() ? ExitCode::no
           : open || !unchecked.silent.empty()   ? ExitCode::partial
                                                 : ExitCode::ok;
}

} // namespace

void add_cluster_tls(Command cluster)
{
    auto const tls = cluster.add_command("tls", "Create, install and check certificates for the nodes");

    auto const making = std::make_shared<TlsInitOptions>();
    auto const init = tls.add_command("init", "Create a CA, and a certificate for each node");
    init.add_text("host", making->hosts, "HOST", "Host name or address of a node; repeat for more").required();
    init.add_text("-o,--output", making->folder, "DIR",
                  "Directory for the files (default tls); existing files are kept");
    init.add_text("--also", making->names, "NAME",
                  "Additional name in all certificates, such as the load balancer's; repeat for more");
    init.add_number("--days", making->days, {1, 3650},
                    "Days that the certificates are valid (default 825); the CA: ten years");
    init.add_flag("--renew", making->renew, "Replace the nodes' certificates, and keep the CA");
    init.set_examples({{"rmqha cluster tls init rabbit1 rabbit2 rabbit3 --also mq.example.com",
                        "clients may use any of these names"}});
    init.set_action({Need::json, Effect::writes_files, Scope::local}, init_tls, making);

    add_cluster_tls_install(tls);

    auto const checking = std::make_shared<TlsCheckOptions>();
    auto const check = tls.add_command("check", "Check the certificates of all TLS listeners, as clients see them");
    check.add_text("--authority", checking->authority, "FILE",
                   "CA that must have signed them (default: --cacert, else the system's)");
    check.add_number("--days", checking->days, {0, 3650}, "Days that a certificate must still be valid (default 30)");
    check.set_examples(
        {{"rmqha --context prod cluster tls check --authority tls/ca.pem", "exits 1 when a client would refuse one"}});
    check.set_action({needs::k_probing, Effect::reads, Scope::nodes}, check_tls, checking);
}

} // namespace rmqha::cmd
