#include "amqp/tls_session.hpp"

#include "amqp/failure.hpp"
#include "base/stop.hpp"

#include <fmt/format.h>
#include <openssl/err.h>
#include <poll.h>

#include <array>
#include <system_error>

namespace rmqha::amqp {
namespace {

[[noreturn]] void bad_file(char const* what, std::string const& path)
{
    auto const first = ERR_peek_error(); // the system's word where there is one: OpenSSL's last is "system lib" then
    auto const reason =
        ERR_SYSTEM_ERROR(first) ? std::generic_category().message(ERR_GET_REASON(first)) : openssl_reason();
    throw base::Error(base::ExitCode::config, fmt::format("cannot use {} \"{}\": {}", what, path, reason),
                      "The file must exist, be readable and hold PEM.");
}

/// Instead of OpenSSL's, which asks on the terminal, for each connection anew and beyond every deadline.
int no_passphrase(char* /*buffer*/, int /*size*/, int /*writing*/, void* was_asked)
{
    *static_cast<bool*>(was_asked) = true;
    return -1;
}

void use_key(SSL_CTX* context, std::string const& key, std::string const& cert)
{
    bool encrypted = false;
    SSL_CTX_set_default_passwd_cb(context, no_passphrase);
    SSL_CTX_set_default_passwd_cb_userdata(context, &encrypted);
    if (SSL_CTX_use_PrivateKey_file(context, key.c_str(), SSL_FILETYPE_PEM) != 1) {
        if (encrypted) {
            throw base::Error(base::ExitCode::config, fmt::format("cannot use the client key \"{}\": encrypted", key),
                              "Use a key without a passphrase: openssl pkey -in KEY -out PLAIN_KEY");
        }
        if (ERR_GET_REASON(ERR_peek_last_error()) == X509_R_KEY_VALUES_MISMATCH) {
            throw base::Error(
                base::ExitCode::config,
                fmt::format(R"(cannot use the client key "{}": it does not belong to the certificate "{}")", key, cert),
                "Give the key that belongs to the certificate.");
        }
        bad_file("the client key", key);
    }
    SSL_CTX_set_default_passwd_cb_userdata(context, nullptr);
}

} // namespace

std::string openssl_reason()
{
    auto const error = ERR_peek_last_error();
    char const* const text = ERR_reason_error_string(error);
    return text != nullptr ? text : "unknown TLS error";
}

TlsContext make_tls_context(base::TlsOptions const& options)
{
    ERR_clear_error();
    TlsContext context(SSL_CTX_new(TLS_client_method()));
    SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
    SSL_CTX_set_mode(context.get(), SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    SSL_CTX_set_verify(context.get(), options.insecure ? SSL_VERIFY_NONE : SSL_VERIFY_PEER, nullptr);
    if (options.cacert.empty()) {
        SSL_CTX_set_default_verify_paths(context.get());
    } else if (SSL_CTX_load_verify_locations(context.get(), options.cacert.c_str(), nullptr) != 1) {
        bad_file("the CA certificate", options.cacert);
    }
    if (!options.cert.empty() && SSL_CTX_use_certificate_chain_file(context.get(), options.cert.c_str()) != 1) {
        bad_file("the client certificate", options.cert);
    }
    auto const& key = options.key.empty() ? options.cert : options.key;
    if (!key.empty()) {
        use_key(context.get(), key, options.cert);
    }
    return context;
}

void await_handshake(int fd, bool writes, base::TimePoint deadline, base::Stop const& stop)
{
    stop.throw_if_requested();
    if (std::chrono::steady_clock::now() >= deadline) {
        throw Failure(FailureKind::timed_out, "connected, but no answer to the TLS handshake in time");
    }
    std::array waiting{pollfd{.fd = fd, .events = static_cast<short>(POLLIN | (writes ? POLLOUT : 0)), .revents = 0},
                       pollfd{.fd = stop.fd(), .events = POLLIN, .revents = 0}};
    ::poll(waiting.data(), waiting.size(), base::poll_timeout(deadline));
}

} // namespace rmqha::amqp
