#include "login/credentials.hpp"

#include "login/oauth2.hpp"
#include "login/renewed_secret.hpp"

#include <filesystem>

namespace rmqha::login {

namespace {

using Origin = RenewedSecret::Origin;

/// A login that is simply wrong must not run its command a second time, which may ask for a second factor.
constexpr std::chrono::seconds k_least_interval{3};

/// `place` as it is read again, without the warnings of the first time.
Origin origin_of(config::SecretPlace const& place, config::CredentialSources const& sources)
{
    bool const is_token = place.noun == "token";
    Origin origin{.name = to_string(place), .is_token = is_token, .warn = sources.warn};
    std::error_code unknown;
    if (place.file.empty() || (place.file != "-" && std::filesystem::is_regular_file(place.file, unknown))) {
        origin.least_interval = place.file.empty() ? k_least_interval : base::Duration::zero();
        origin.fetch = [place, is_token](base::TimePoint deadline, base::Stop const& stop) {
            auto const line = config::read_secret(place, {}, deadline, stop);
            return is_token ? token_in(line, to_string(place)) : Secret{line};
        };
    }
    return origin;
}

base::Credentials with_password(config::Settings const& settings, config::CredentialSources const& sources,
                                base::TimePoint deadline, base::Stop const& stop)
{
    auto credentials = config::find_credentials(settings, sources, deadline, stop);
    if (auto const place = config::password_place(settings, sources)) {
        credentials.source = std::make_shared<RenewedSecret>(Secret{credentials.password}, origin_of(*place, sources));
    }
    return credentials;
}

/// The broker takes the user's name from the token, whatever is sent beside it.
base::Credentials with_token(Secret const& token, Origin origin)
{
    auto const subject = claims_of(token.text).value_or(Claims{}).subject;
    return {.user = subject.empty() ? "token" : subject,
            .password = token.text,
            .bearer = true,
            .source = std::make_shared<RenewedSecret>(token, std::move(origin))};
}

Origin endpoint_origin(config::TokenSettings const& settings, base::Credentials const& client)
{
    auto const fetch = [settings, client](base::TimePoint deadline, base::Stop const& stop) {
        auto const transport = http::make_curl_transport();
        auto const secret = client.secret();
        try {
            return request_token(*transport, settings, {client.user, secret}, deadline, stop);
        } catch (base::Error const& error) {
            if (error.code() != base::ExitCode::denied || !client.source || !client.source->replace(secret, stop)) {
                throw;
            }
        }
        return request_token(*transport, settings, {client.user, client.secret()}, deadline, stop);
    };
    return {.name = "token endpoint " + settings.endpoint,
            .is_token = true,
            .fetch = fetch,
            .least_interval = k_least_interval};
}

base::Credentials login_of(config::Settings const& settings, config::CredentialSources const& sources,
                           base::TimePoint deadline, base::Stop const& stop)
{
    auto const& token = settings.token;
    if (!token.file.empty() || !token.command.empty()) {
        config::SecretPlace const place{.noun = "token", .file = token.file, .command = token.command};
        return with_token(token_in(config::read_secret(place, sources, deadline, stop), to_string(place)),
                          origin_of(place, sources));
    }
    if (!token.endpoint.empty() && settings.user == "guest") {
        throw base::Error(base::ExitCode::config, "the token endpoint needs a client",
                          "Give the client's ID with --user, and its secret with --password-file.");
    }
    auto credentials = with_password(settings, sources, deadline, stop);
    if (token.endpoint.empty()) {
        return credentials;
    }
    auto origin = endpoint_origin(token, credentials);
    origin.warn = sources.warn;
    auto const first = origin.fetch(deadline, stop);
    return with_token(first, std::move(origin));
}

} // namespace

base::Credentials obtain_credentials(config::Settings const& settings, config::CredentialSources const& sources,
                                     base::TimePoint deadline, base::Stop const& stop)
{
    auto credentials = login_of(settings, sources, deadline, stop);
    credentials.is_read_only = settings.read_only;
    return credentials;
}

} // namespace rmqha::login
