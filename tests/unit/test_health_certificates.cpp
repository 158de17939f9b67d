#include "health/certificates.hpp"
#include "health/findings.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"

using namespace rmqha;
using namespace std::chrono_literals;

TEST_CASE("a served certificate: expired, for another name, from an unknown authority, with another key")
{
    auto const now = std::chrono::system_clock::time_point(1000h);
    auto const faults = [&](amqp::ServedCertificate const& served, bool verifies = true) {
        health::TlsListener const listener{
            "amqp/ssl", {.host = "a", .authorities = verifies ? std::optional<std::string>("") : std::nullopt}, served};
        std::string texts;
        for (auto const& fault : health::faults_of(listener, now)) {
            texts += fault.text + ";";
        }
        return texts;
    };
    CHECK(faults({.expires = now + 1s, .matches = true}).empty());
    CHECK(faults({.expires = now, .matches = true, .not_trusted = "certificate has expired"}) == "has expired;");
    amqp::ServedCertificate const foreign{.expires = now + 1s, .not_trusted = "self-signed certificate"};
    CHECK(faults(foreign) == "is for other host names;is not trusted: self-signed certificate;");
    CHECK(faults(foreign, false).empty());
    CHECK(faults({.failure = "connection closed"}) == "is not sent (connection closed);");
    CHECK_THAT(faults({.expires = now + 1s, .matches = true, .failure = "bad signature"}, false),
               Catch::Contains("its key"));
}

TEST_CASE("a certificate that clients reject is critical, and one that has only expired is another finding")
{
    auto snapshot = test::healthy_snapshot();
    auto const finds = [&snapshot](amqp::ServedCertificate const& served) {
        snapshot.nodes.front().tls_listeners = {{"amqp/ssl", {.host = "a", .authorities = ""}, served}};
        auto const findings = health::findings_of(snapshot, {});
        auto const* const found = test::only(findings, "CERTIFICATE-REJECTED");
        return found != nullptr && found->severity == health::Severity::critical;
    };
    CHECK(finds({.expires = snapshot.taken + 9000h}));
    CHECK_FALSE(finds({.expires = snapshot.taken + 9000h, .matches = true}));
    CHECK_FALSE(finds({.expires = snapshot.taken - 1h, .matches = true, .not_trusted = "certificate has expired"}));
}
