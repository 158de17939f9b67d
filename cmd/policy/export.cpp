#include "policy/export.hpp"

#include "cmd/cli/only_vhosts.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/policy/commands.hpp"

#include "output/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

namespace {

using base::ExitCode;

struct PolicyExportOptions {
    bool all_vhosts = false;
    OnlyVhosts vhosts;
};

ExitCode write_out(Context& context, PolicyExportOptions const& options)
{
    session::Management api(context, policy::k_policy_time);
    auto const& vhost = context.settings().vhost;
    policy::Exported exported{.policies =
                                  policy::get_policies(api, options.all_vhosts ? std::nullopt : std::optional(vhost)),
                              .vhosts = {vhost}};
    if (!options.vhosts.empty()) {
        require_permissions(context, options.vhosts);
        options.vhosts.narrow(exported.policies);
        auto const names = options.vhosts.as_set();
        exported.vhosts.assign(names.begin(), names.end());
    } else if (options.all_vhosts) {
        exported.vhosts.clear();
        for (auto const& one : api.get(management::path::k_vhosts, management::read_vhosts, "vhosts")) {
            exported.vhosts.push_back(one.name);
        }
        // A file that spoke for them would have --prune delete what was not seen here.
        for (auto const& hidden : policy::hidden_vhosts(api, exported.vhosts, exported.policies)) {
            std::erase(exported.vhosts, hidden);
            context.console.warn_incomplete(
                fmt::format("vhost \"{}\" omitted: this user has no permission there", hidden));
        }
    }
    auto const format = context.format();
    context.console.answer(
        format == output::Format::table
            ? policy::to_toml(std::move(exported))
            : output::to_text(policy::to_definitions(std::move(exported)), format == output::Format::json));
    return ExitCode::ok;
}

} // namespace

void add_policy_export(Command policy)
{
    auto const options = std::make_shared<PolicyExportOptions>();
    auto const exporting = policy.add_command("export", "Export policies in the format of apply");
    add_all_vhosts(exporting, options->all_vhosts, options->vhosts, "export");
    exporting.set_examples({{"rmqha policy export --all-vhosts > policies.toml", "keep policies under version control"},
                            {"rmqha policy export --format json", "definitions that RabbitMQ can import"}});
    exporting.set_action({needs::k_api, Effect::reads, Scope::vhosts}, write_out, options);
}

} // namespace rmqha::cmd
