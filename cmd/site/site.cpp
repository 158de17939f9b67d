#include "cmd/page/parts.hpp"
#include "cmd/site/commands.hpp"

#include "base/advice.hpp"
#include "config/configuration.hpp"
#include "output/text.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {

void add_pair(Command command, site::PairNames& names)
{
    command.add_text("--active", names.active, "CONTEXT", "site that serves the clients").changes_context();
    command.add_text("--standby", names.standby, "CONTEXT", "site that keeps the copies").changes_context();
}

site::PairNames const& checked(Context& context, site::PairNames const& names)
{
    if (names.active.empty() || names.standby.empty() || names.active == names.standby) {
        throw base::Error(base::ExitCode::usage, "--active and --standby must name two different contexts",
                          base::advice("`{}` shows them.", base::command("rmqha context list")));
    }
    if (context.configuration().nodes_given()) {
        throw base::Error(base::ExitCode::usage, "--node and --uri do not apply to two sites",
                          "Put the nodes into the contexts of the sites.");
    }
    if (context.configuration().flags().contains("vhost")) {
        throw base::Error(
            base::ExitCode::usage, "--vhost does not apply to two sites",
            base::advice("Choose their vhosts with `{}`.", base::command("rmqha site setup --vhosts PATTERN")));
    }
    return names;
}

std::string pair_title(site::Pair& pair)
{
    return fmt::format("sites {} and {}", pair.active().name(), pair.standby().name());
}

output::Cell coverage_cell(std::string_view verdict)
{
    return {std::string(verdict), verdict == "yes"  ? output::Style::good
                                  : verdict == "no" ? output::Style::bad
                                                    : output::Style::warning};
}

std::string site_paragraph(base::Advice const& text, output::Layout layout, std::size_t indent)
{
    return escaped_and_wrapped(text, layout.width, indent) + "\n";
}

void add_site(Command root)
{
    auto const site = root.add_command("site", "Keep a warm standby at a second site, and switch to it");
    add_site_setup(site);
    add_site_status(site);
    add_site_run(site);
    add_site_switch(site);
    add_site_remove(site);
}

} // namespace rmqha::cmd
