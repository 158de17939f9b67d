#include "setup/schema.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/setup/commands.hpp"

#include "output/json.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::cmd {

void add_setup_schema(Command setup)
{
    auto const schema = setup.add_command("schema", "Print the JSON schema of definition files, for editors");
    schema.set_examples({{"rmqha setup schema > rmqha-setup.json",
                          "then begin shop.toml with \"#:schema ./rmqha-setup.json\", as Taplo and VS Code read it"}});
    schema.set_action({Need::json, Effect::reads, Scope::local}, [](Context& context) -> ExitStatus {
        context.console.answer(output::to_text(setup::schema()));
        return base::ExitCode::ok;
    });
}

} // namespace rmqha::cmd
