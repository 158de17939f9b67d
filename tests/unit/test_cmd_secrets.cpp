// One table of secrets, tried on every way out of the program.
#include "cmd/cli/program.hpp"

#include "base/fd.hpp"
#include "base/file.hpp"
#include "base/stop.hpp"
#include "bundle/redactor.hpp"
#include "setup/export.hpp"
#include "setup/secrets.hpp"
#include "setup/selector.hpp"
#include "support/catch.hpp"
#include "support/setup_samples.hpp"
#include "support/temporary_folder.hpp"

#include <fcntl.h>
#include <nlohmann/json.hpp>

using namespace rmqha;

namespace {

struct NamedValue {
    std::string name;
    std::string value; ///< HIDE stands for the secret; without it, there is none
};

std::vector<NamedValue> secret_cases()
{
    return {{"password", "HIDE"},
            {"default_pass", "HIDE"},
            {"ssl_options.password", "HIDE"},
            {"api_key", "HIDE"},
            {"apiKey", "HIDE"},
            {"cluster_formation.aws.secret_key", "HIDE"},
            {"cluster_formation.consul.acl_token", "HIDE"},
            {"management.oauth_client_secret", "HIDE"},
            {"ERLANG_COOKIE", "HIDE"},
            {"license-key", "HIDE"},
            {"uri", "amqp://ann:HIDE@h/shop"},
            {"uri", "amqp://ann:a/b@HIDE?c d@h:5672"},
            {"uri", "amqp://ann:HIDE"},
            {"uri", "amqps://h?verify=verify_peer&password=HIDE"},
            {"definitions.https.url", "https://h/defs.json?sv=2022-11-02&sig=HIDE"},
            {"auth_http.user_path", "https://h/user?code=HIDE"},
            {"definitions.https.url", "https://HIDE@h/defs.json"},
            {"uri", "amqps://ann@h:5671/shop?heartbeat=5&keyfile=/etc/key.pem"},
            {"src-exchange-key", "orders"},
            {"x-dead-letter-routing-key", "orders"},
            {"auth_oauth2.additional_scopes_key", "permissions"},
            {"passenger-event", "bookings"},
            {"password_hashing_module", "rabbit_password_hashing_sha512"},
            {"credential_validator.regexp", "^[a-z]"},
            {"cluster_formation.k8s.token_path", "/var/run/token"},
            {"ssl_options.keyfile", "/etc/key.pem"}};
}

void check_shown(NamedValue const& given, std::string const& shown)
{
    INFO(given.name << " = " << given.value);
    if (!given.value.contains("HIDE")) {
        CHECK_THAT(shown, Catch::Contains(given.value));
    } else {
        CHECK_THAT(shown, !Catch::Contains("HIDE") && (Catch::Contains("***") || Catch::Contains("${")));
    }
}

std::string parameter_with(NamedValue const& given)
{
    return fmt::format(R"(global_parameters = [{{ name = "p", value = {{ "{}" = "{}" }} }}])", given.name, given.value);
}

/// All that the program writes.
std::string output_of(test::TemporaryFolder const& folder, std::vector<std::string> words)
{
    auto const path = folder.path() / "output";
    base::Fd const output(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    words.insert(words.begin(), {"rmqha", "--verbose", "--config", folder.path() / "config.toml"});
    std::vector<char*> argv;
    std::ranges::transform(words, std::back_inserter(argv), [](std::string& word) { return word.data(); });
    base::Stop stop;
    cmd::run_program(static_cast<int>(argv.size()), argv.data(),
                     {.stop = stop, .streams = {output.get(), output.get()}});
    return base::read_file(path).value();
}

} // namespace

TEST_CASE("no secret is in a bundle, a list, an export or a refusal")
{
    auto const given = GENERATE(from_range(secret_cases()));
    bundle::Redactor redactor;
    check_shown(given, redactor.setting(given.name, given.value));
    nlohmann::json definitions{{"parameters", {{{"value", {{given.name, given.value}}}}}}};
    redactor.redact(definitions);
    check_shown(given, definitions.dump());

    auto const state = test::desired(parameter_with(given));
    check_shown(given, setup::shown_entry(state.objects.front()).dump());
    check_shown(given, setup::masked_text("invalid: " + given.value, state.objects.front().secrets));
    check_shown(given, setup::to_toml(state).text);
    check_shown(given, setup::to_definitions(state, "4.2.5").text);
}

TEST_CASE("no secret is in a plan or a diff, an error, a verbose line or a context")
{
    auto const given = GENERATE(from_range(secret_cases()));
    test::TemporaryFolder const folder;
    auto const before = folder.path() / "before.toml";
    auto const after = folder.path() / "after.toml";
    base::write_file(folder.path() / "config.toml",
                     fmt::format("[contexts.c]\nnode = \"h\"\nrunner.start = \"{}\"\n", given.value));
    base::write_file(before, parameter_with({"other", "x"}));
    base::write_file(after, parameter_with(given));
    check_shown(given, output_of(folder, {"setup", "diff", before, after}));
    check_shown(given, output_of(folder, {"setup", "diff", after, before, "--format", "json"}));
    if (given.value.contains("://")) { // these have no names
        check_shown(given, output_of(folder, {"context", "show", "c", "--format", "json"}));
        check_shown(given, output_of(folder, {"context", "show", "c", given.value}));
        check_shown(given, output_of(folder, {"setup", "plan", given.value, "--context", "c"}));
    }
    base::write_file(after, R"(users = [{ name = "u", password_command = "echo HIDE" }])");
    check_shown({"password_command", "HIDE"}, output_of(folder, {"setup", "diff", before, after}));
    base::write_file(after, R"(users = [{ name = "u", password_command = "false HIDE" }])");
    check_shown({"password_command", "HIDE"}, output_of(folder, {"setup", "diff", before, after}));
}
