#include "base/secrets.hpp"
#include "support/catch.hpp"

using namespace rmqha;

TEST_CASE("a text is shown without the passwords of its URLs", "[base]")
{
    auto const shown = base::without_secrets;
    CHECK(shown("uri = \"amqp://u:12'3\\\"4 secret@h1\" # old\nvhost = \"a@b\"") ==
          "uri = \"amqp://u:***@h1\" # old\nvhost = \"a@b\"");
    CHECK(shown("[\"amqp://u:secret@a\", \"amqp://u:secret@b\"]") == "[\"amqp://u:***@a\", \"amqp://u:***@b\"]");
    CHECK(shown("https://bot:secret@am:9093/x") == "https://bot:***@am:9093/x");
    CHECK(shown("http://am:9093 amqp://u:secret") == "http://am:9093 amqp://u:***");
    CHECK(shown("nothing: here") == "nothing: here");
}

TEST_CASE("a URI is shown without its password", "[base]")
{
    CHECK(base::masked_url("amqp://u:secret@h:5672/v") == "amqp://u:***@h:5672/v");
    CHECK(base::masked_url("amqp://u:se@cr/et@h") == "amqp://u:***@h");
    CHECK(base::masked_url("u:secret@h") == "u:***@h");
    CHECK(base::masked_url("amqp://u:secret") == "amqp://u:***");
    CHECK(base::masked_url("amqp://h:5672/v?heartbeat=3") == "amqp://h:5672/v?heartbeat=3");
    CHECK(base::masked_url("amqp://u@[::1]:5672") == "amqp://u@[::1]:5672");
}

TEST_CASE("a URL keeps what is known to be harmless, and so does the text around it", "[base]")
{
    std::string const text =
        GENERATE("amqps://h:5671/%2F?verify=verify_peer&cacertfile=/a@b.pem&heartbeat=5", "ssh://ann@bastion",
                 "cannot reach amqp://h:5672/shop from rabbit@a", R"({"uri":"amqp://h:5672","node":"rabbit@a"})",
                 "see https://www.rabbitmq.com/docs: ask rabbit@a", "amqp://[::1]:5672", "amqp://", "amqp:///shop",
                 "amqps://HOST[:PORT][?PARAMETERS]");
    CHECK(base::without_secrets(text) == text);
    CHECK(base::without_secrets("amqp://u:***@h on rabbit@a") == "amqp://u:***@h on rabbit@a");
    CHECK(base::without_secrets(R"("x \"https://h/?a=1&b\" y")") == R"("x \"https://h/?a=***&***\" y")");
    CHECK(base::without_secrets("amqp://u:a://b@h,amqp://v:c@i") == "amqp://u:***@h,amqp://v:***@i");
}

TEST_CASE("only a password or a key by name is certainly a secret", "[base]")
{
    using enum base::Secrecy;
    auto const [name, secrecy] = GENERATE(table<char const*, base::Secrecy>({{"ssl_options.password", password},
                                                                             {"acl_token", password},
                                                                             {"default_pass", certain},
                                                                             {"aws.secretKey", certain},
                                                                             {"license_key", possible},
                                                                             {"default_users.token.tags", possible},
                                                                             {"CN=token-service", none},
                                                                             {"", none}}));
    INFO(name);
    CHECK(base::secrecy_of(name) == secrecy);
}
