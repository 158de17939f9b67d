#pragma once

#include "config/credentials.hpp"

namespace rmqha::login {

/// The login that the settings name: a token, or what config::find_credentials() finds. All copies of the result
/// follow when the secret changes; `sources.warn` must outlive them. Throws as that function and request_token() do.
base::Credentials obtain_credentials(config::Settings const& settings, config::CredentialSources const& sources,
                                     base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::login
