#include "cmd/cli/only_vhosts.hpp"

#include "cmd/cli/scope.hpp"
#include "cmd/cli/unused_input.hpp"

#include "base/first_few.hpp"
#include "base/not_found.hpp"
#include "queues/choice.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {
namespace {

std::vector<std::string> configured_vhosts(Context& context)
{
    auto const* const settings = valid_settings(context);
    return settings != nullptr ? settings->only_vhosts : std::vector<std::string>{};
}

} // namespace

void add_only_vhost(Command command, OnlyVhosts& vhosts, std::string const& help,
                    std::function<bool(Context&)> spans_vhosts)
{
    command.add_text("--only-vhost", vhosts.names, "VHOST", help + "; repeat for more").refuse_empty();
    command.add_check([&vhosts, spans_vhosts = std::move(spans_vhosts)](Context& context) {
        if (auto configured = vhosts.empty() ? configured_vhosts(context) : std::vector<std::string>{};
            !configured.empty() && (!spans_vhosts || spans_vhosts(context))) {
            vhosts.names = std::move(configured);
        }
    });
}

Option add_all_vhosts(Command command, bool& all_vhosts, OnlyVhosts& vhosts, std::string const& verb)
{
    auto const option = command.add_flag("--all-vhosts", all_vhosts, verb + " all vhosts that the user may see");
    add_only_vhost(command, vhosts, "like --all-vhosts, but only this vhost", [&](Context&) { return all_vhosts; });
    command.option("--vhost")
        .unused_if(with({option}), "--all-vhosts includes every vhost; omit one of them")
        .unused_if(with({command.option("--only-vhost")}), "--only-vhost names the vhosts; omit one of them");
    command.add_check([&](Context&) { all_vhosts = all_vhosts || !vhosts.empty(); });
    return option;
}

void add_vhost_limit(Command command, OnlyVhosts& vhosts, std::string const& help, OptionCondition applies)
{
    auto const only =
        command.add_text("--only-vhost", vhosts.names, "VHOST", help + "; repeat for more").refuse_empty();
    command.add_flag("--all-vhosts", vhosts.is_widened, "do not keep to the vhost that is given").excludes(only);
    command.add_check([command, &vhosts, applies = std::move(applies)](Context& context) {
        auto const* const settings = valid_settings(context);
        if (vhosts.empty() && settings != nullptr) {
            vhosts.is_given_vhost = settings->vhost_given && !vhosts.is_widened && (!applies || applies(context));
            vhosts.names = vhosts.is_given_vhost ? std::vector{settings->vhost} : settings->only_vhosts;
        }
        if (changes_cluster(command.traits().effect)) {
            std::ranges::for_each(vhosts.names, [&](auto const& one) { require_within_fence(context, one); });
        }
    });
}

void report_left_out(Context& context, OnlyVhosts const& vhosts, std::set<std::string> const& named)
{
    constexpr std::size_t k_most_named = 3;
    std::vector<std::string> others;
    for (auto const& vhost : named) {
        if (!vhosts.has(vhost)) {
            others.push_back(vhost.empty() ? "users and global parameters" : fmt::format(R"(vhost "{}")", vhost));
        }
    }
    auto const limit = fmt::format(R"(vhost "{}")", fmt::join(vhosts.names, R"(" or ")"));
    auto const* const wider = vhosts.is_given_vhost ? "To apply them to the vhosts that they name, add --all-vhosts."
                                                    : "Check --only-vhost, and only_vhost in the context.";
    if (others.size() == named.size()) {
        throw base::Error(base::ExitCode::data, "the files have nothing for " + limit,
                          fmt::format("{} `setup apply --to-vhost` puts a copy into another vhost.", wider));
    }
    if (others.empty()) {
        return;
    }
    auto const text = fmt::format("leaving out what is not in {}: {}", limit, base::first_few(others, k_most_named));
    if (vhosts.is_given_vhost && !context.is_typed("--vhost")) { // a variable or a URI may only be meant for the login
        context.console.warn_incomplete(text + "; add --all-vhosts, or --only-vhost if that is intended");
    } else {
        context.console.note(text);
    }
}

void require_vhosts(Context& context, OnlyVhosts const& vhosts)
{
    try {
        for (auto const& vhost : vhosts.names) {
            queues::require_vhost(context, vhost);
        }
    } catch (base::NotFound const& missing) {
        throw base::Error(missing); // which --if-exists does not pass over
    } catch (base::Error const&) {  // the command reports that in its own way
        return;
    }
}

void require_permissions(Context& context, OnlyVhosts const& vhosts)
{
    for (auto const& vhost : vhosts.names) {
        queues::require_permission(context, vhost);
    }
}

} // namespace rmqha::cmd
