#include "cmd/cli/options.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/cluster/deployment.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "deploy/certificates_conf.hpp"
#include "deploy/names.hpp"
#include "deploy/served_certificate.hpp"
#include "local/certificates.hpp"
#include "management/users.hpp"
#include "output/json.hpp"
#include "output/table.hpp"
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
using deploy::TlsListener;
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
    std::vector<std::string> const next{"rmqha cluster tls install " + base::shell_word(options.folder),
                                        "rmqha cluster rolling-restart",
                                        fmt::format("rmqha cluster tls check --authority {0}/ca.pem", options.folder)};
    if (!context.wants_table()) {
        auto json = output::document({{"dry_run", context.dry_run()},
                                      {"folder", options.folder},
                                      {"files", nlohmann::ordered_json::array()},
                                      {"next", next}});
        for (auto const& file : files) {
            json["files"].push_back({{"path", file.path}, {"state", file.made ? "written" : "kept"}});
        }
        answer_json(context, json);
        return ExitCode::ok;
    }
    std::string text = fmt::format("{}{}:\n", context.dry_run() ? "would write to " : "", options.folder);
    for (auto const& file : files) {
        text += fmt::format("  {}  {}\n", file.made ? context.dry_run() ? "new    " : "written" : "kept   ", file.path);
    }
    text += fmt::format("{}/{} signs certificates that all clients trust: keep it away from the nodes.\n\nNext:\n",
                        options.folder, k_authority_key);
    for (auto const& step : next) {
        text += fmt::format("  {}\n", step);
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

bool is_secured(std::string const& protocol)
{
    return protocol.ends_with("/ssl") || protocol.starts_with("https");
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

std::vector<TlsListener> secured_listeners(Context& context, std::vector<management::Listener> const& listeners)
{
    auto const& settings = context.settings();
    auto const names = known_names(context);
    std::vector<TlsListener> secured;
    for (auto const& listener : listeners) {
        if (is_secured(listener.protocol)) {
            auto const host = host_of_node(settings, names, listener.node);
            secured.push_back({.node = listener.node,
                               .protocol = listener.protocol,
                               .host = host,
                               .port = listener.port,
                               .server_name = settings.tls.server_name.empty() ? host : settings.tls.server_name});
        }
    }
    std::ranges::stable_sort(secured, {}, &TlsListener::node);
    return secured;
}

struct CheckedListener {
    TlsListener listener;
    deploy::ServedCertificate served;
    std::vector<std::string> problems;
    bool known = true; ///< it could be asked
};

CheckedListener checked(Context& context, TlsListener const& listener, TlsCheckOptions const& options)
{
    CheckedListener result{.listener = listener, .served = {}, .problems = {}};
    auto const deadline = context.clock.now() + 10s;
    try {
        auto const connected = base::run(deploy::connect_command(listener, options.authority), deadline, context.stop);
        auto const certificate = deploy::certificate_in(connected.output);
        if (!certificate) {
            throw Error(ExitCode::unavailable, "no certificate received");
        }
        auto const shown = base::run(deploy::show_command(*certificate, listener.server_name), deadline, context.stop);
        result.served = deploy::served_certificate(connected.output, shown.output);
        result.problems = deploy::problems_of(result.served, context.clock.wall(), options.days);
    } catch (Error const& error) {
        result.known = false;
        result.problems = {fmt::format("not known: {}", error.what())};
    }
    return result;
}

std::string expiry_text(deploy::ServedCertificate const& served)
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
                {{"node", one.listener.node},
                 {"protocol", one.listener.protocol},
                 {"port", one.listener.port},
                 {"subject", one.served.subject},
                 {"expires",
                  one.served.expires ? nlohmann::ordered_json(base::format_time(*one.served.expires)) : nullptr},
                 {"problems", one.problems}});
        }
        answer_json(context, json);
        return;
    }
    output::Table table(
        {{"NODE", output::Align::left, true}, {"LISTENER"}, {"EXPIRES"}, {.heading = "CERTIFICATE", .wraps = true}});
    for (auto const& one : all) {
        auto const text = one.problems.empty() ? std::string("good") : fmt::format("{}", fmt::join(one.problems, "; "));
        auto const style = one.problems.empty() ? output::Style::good
                           : one.known          ? output::Style::bad
                                                : output::Style::warning;
        table.add({one.listener.node,
                   fmt::format("{}:{}", one.listener.protocol, one.listener.port),
                   expiry_text(one.served),
                   {text, style}});
    }
    for (auto const& node : unchecked.without_tls) {
        table.add({node, "-", "-", {"no listener with TLS", output::Style::bad}});
    }
    for (auto const& node : unchecked.silent) {
        table.add({node, "-", "-", {"not known: the node reports no listener", output::Style::warning}});
    }
    context.console.answer(table.render(context.console.layout()));
}

ExitCode check_tls(Context& context, TlsCheckOptions const& options)
{
    auto given = options;
    if (given.authority.empty()) {
        given.authority = context.settings().tls.cacert;
    }
    session::Management api(context, 10s);
    auto const listeners = api.get(management::path::k_listeners, management::read_listeners, "listeners");
    auto const unchecked = unchecked_nodes(context, api, listeners);
    std::vector<CheckedListener> all;
    for (auto const& listener : secured_listeners(context, listeners)) {
        all.push_back(checked(context, listener, given));
    }
    if (all.empty()) {
        throw Error(ExitCode::no, "no node has a listener with TLS", "To set it up: rmqha cluster tls init HOST...");
    }
    show_checked(context, all, unchecked);
    bool const bad = std::ranges::any_of(all, [](auto const& one) { return one.known && !one.problems.empty(); });
    bool const open = std::ranges::any_of(all, [](auto const& one) { return !one.known; });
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
    init.set_action(Effect::plans, init_tls, making);

    add_cluster_tls_install(tls);

    auto const checking = std::make_shared<TlsCheckOptions>();
    auto const check = tls.add_command("check", "Check the certificates of all TLS listeners, as clients see them");
    check.add_text("--authority", checking->authority, "FILE",
                   "CA that must have signed them (default: --cacert, else the system's)");
    check.add_number("--days", checking->days, {0, 3650}, "Days that a certificate must still be valid (default 30)");
    check.set_examples(
        {{"rmqha --context prod cluster tls check --authority tls/ca.pem", "exits 1 when a client would refuse one"}});
    check.set_action(Effect::reads, check_tls, checking);
}

} // namespace rmqha::cmd
