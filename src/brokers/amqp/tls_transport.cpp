#include "amqp/failure.hpp"
#include "amqp/tls_session.hpp"
#include "amqp/transport.hpp"
#include "base/address.hpp"
#include "base/certificate_remedies.hpp"
#include "base/stop.hpp"

#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <poll.h>

#include <cerrno>
#include <system_error>

namespace rmqha::amqp {

namespace {

void expect_peer(SSL* session, std::string const& host, base::TlsOptions const& options)
{
    auto const& name = options.server_name.empty() ? host : options.server_name;
    if (base::ip_version(name) != 0) {
        X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(session), name.c_str());
    } else {
        SSL_set_tlsext_host_name(session, name.c_str());
        X509_VERIFY_PARAM_set1_host(SSL_get0_param(session), name.c_str(), name.size());
    }
}

/// Whether it is the server's own certificate that has expired, not one of those that signed it.
bool own_has_expired(SSL* session)
{
    auto* const chain = SSL_get0_verified_chain(session);
    return sk_X509_num(chain) < 1 || X509_cmp_current_time(X509_get0_notAfter(sk_X509_value(chain, 0))) < 0;
}

/// Why we do not take the server for what it should be.
Failure not_verified(SSL* session, long verified, std::string const& name)
{
    switch (verified) {
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
        return {Cause::tls_server, fmt::format("the server's certificate is not for \"{}\"", name),
                fmt::format("Connect with a name in the certificate, or give that name with --server-name; or {}.",
                            base::k_match_name)};
    case X509_V_ERR_CERT_HAS_EXPIRED:
        if (own_has_expired(session)) {
            return {Cause::expired, "the server's certificate has expired",
                    fmt::format("To let clients in again, {}.", base::k_renew_certificate)};
        }
        return {
            Cause::tls_server, "the server's CA certificate has expired",
            fmt::format("To let clients in again, {}. Give a new root CA with --cacert.", base::k_renew_certificate)};
    case X509_V_ERR_CERT_NOT_YET_VALID:
        return {Cause::tls_server, "the server's certificate is not valid yet",
                "Compare the clocks of this host and the node."};
    default:
        return {Cause::tls_server,
                fmt::format("the server's certificate is not trusted: {}", X509_verify_cert_error_string(verified)),
                fmt::format("Give its CA certificate with --cacert. If other clients fail too, {}.",
                            base::k_complete_chain)};
    }
}

/// Why the handshake failed, in words an operator can act on.
Failure handshake_failure(SSL* session, std::string const& host, base::TlsOptions const& options)
{
    auto const verified = SSL_get_verify_result(session);
    if (!options.insecure && verified != X509_V_OK) {
        return not_verified(session, verified, options.server_name.empty() ? host : options.server_name);
    }
    auto const error = ERR_peek_last_error();
    auto const code = ERR_GET_REASON(error);
    if (code == SSL_R_WRONG_VERSION_NUMBER || code == SSL_R_PACKET_LENGTH_TOO_LONG || code == SSL_R_HTTP_REQUEST) {
        return {FailureKind::tls, "the peer does not use TLS on this port", 0,
                "Omit --tls, or use the TLS port (default 5671)."};
    }
    if (error == 0 || code == SSL_R_UNEXPECTED_EOF_WHILE_READING) {
        return {FailureKind::tls, "the peer closed the connection during the TLS handshake", 0,
                "Check that the port uses TLS, and whether it requires a client certificate (--cert, --key)."};
    }
    if (code == SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED || code == SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE ||
        code == SSL_R_SSLV3_ALERT_BAD_CERTIFICATE || code == SSL_R_TLSV1_ALERT_UNKNOWN_CA ||
        code == SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED || code == SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED ||
        code == SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN || code == SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE) {
        return {Cause::tls_server, fmt::format("the server refused the TLS handshake: {}", openssl_reason()),
                "The server may require a valid client certificate that it trusts (--cert, --key)."};
    }
    if (code == SSL_R_BAD_SIGNATURE || code == SSL_R_WRONG_SIGNATURE_TYPE) {
        return {Cause::tls_server, "the server's key does not belong to its certificate",
                fmt::format("To let clients in again, {}.", base::k_match_key)};
    }
    if (code == SSL_R_TLSV1_ALERT_PROTOCOL_VERSION || code == SSL_R_UNSUPPORTED_PROTOCOL) {
        return {Cause::tls_server, "the server supports neither TLS 1.2 nor 1.3",
                "Allow one of them on the node (ssl_options.versions)."};
    }
    return {FailureKind::tls, fmt::format("TLS handshake failed: {}", openssl_reason())};
}

class TlsTransport final : public Transport {
public:
    TlsTransport(base::Fd fd, TlsContext context)
        : m_tcp(make_tcp_transport(std::move(fd))), m_context(std::move(context)), m_session(SSL_new(m_context.get()))
    {
        SSL_set_fd(m_session.get(), m_tcp->fd());
    }

    int fd() const noexcept override { return m_tcp->fd(); }
    SSL* session() const noexcept { return m_session.get(); }
    short wanted_events() const noexcept override { return m_wanted; }
    void abandon() noexcept override { m_tcp->abandon(); }

    std::size_t read(std::span<char> into) override
    {
        ERR_clear_error();
        std::size_t got = 0;
        return SSL_read_ex(m_session.get(), into.data(), into.size(), &got) == 1 ? got : nothing_yet(0);
    }

    std::size_t write(std::span<char const> from) override
    {
        ERR_clear_error();
        std::size_t sent = 0;
        return SSL_write_ex(m_session.get(), from.data(), from.size(), &sent) == 1 ? sent : nothing_yet(0);
    }

    bool encrypted() const noexcept override { return true; }

    std::string encryption() const override
    {
        return fmt::format("{} {}", SSL_get_version(m_session.get()), SSL_get_cipher_name(m_session.get()));
    }

    std::optional<int> certificate_days_left() const override
    {
        auto const* const certificate = SSL_get0_peer_certificate(m_session.get());
        int days = 0;
        int seconds = 0;
        if (certificate == nullptr || ASN1_TIME_diff(&days, &seconds, nullptr, X509_get0_notAfter(certificate)) != 1) {
            return std::nullopt;
        }
        return days - (seconds < 0 ? 1 : 0);
    }

    /// Performs one step of the handshake: true when it is done.
    bool shake_hands(std::string const& host, base::TlsOptions const& options)
    {
        ERR_clear_error();
        int const result = SSL_connect(m_session.get());
        if (result == 1) {
            m_wanted = 0;
            return true;
        }
        switch (SSL_get_error(m_session.get(), result)) {
        case SSL_ERROR_WANT_READ:
            m_wanted = 0;
            return false;
        case SSL_ERROR_WANT_WRITE:
            m_wanted = POLLOUT;
            return false;
        default:
            throw handshake_failure(m_session.get(), host, options);
        }
    }

private:
    std::size_t nothing_yet(int result)
    {
        switch (SSL_get_error(m_session.get(), result)) {
        case SSL_ERROR_WANT_READ:
            m_wanted = 0;
            return 0;
        case SSL_ERROR_WANT_WRITE:
            m_wanted = POLLOUT;
            return 0;
        case SSL_ERROR_ZERO_RETURN:
            throw Failure(FailureKind::lost, "connection closed by the peer");
        case SSL_ERROR_SYSCALL:
            throw Failure(FailureKind::lost,
                          errno == ECONNRESET || errno == 0
                              ? "connection reset by the peer"
                              : fmt::format("connection lost: {}", std::generic_category().message(errno)));
        default:
            if (ERR_GET_REASON(ERR_peek_last_error()) == SSL_R_UNEXPECTED_EOF_WHILE_READING) {
                throw Failure(FailureKind::lost, "connection closed by the peer");
            }
            // With TLS 1.3 the server judges the client's certificate after the client's handshake is over.
            throw handshake_failure(m_session.get(), {}, {.insecure = true});
        }
    }

    std::unique_ptr<Transport> m_tcp;
    TlsContext m_context;
    TlsSession m_session;
    short m_wanted = 0;
};

} // namespace

std::unique_ptr<Transport> make_tls_transport(base::Fd connected, std::string const& host,
                                              base::TlsOptions const& options, base::TimePoint deadline,
                                              base::Stop const& stop)
{
    auto transport = std::make_unique<TlsTransport>(std::move(connected), make_tls_context(options));
    expect_peer(transport->session(), host, options);
    while (!transport->shake_hands(host, options)) {
        await_handshake(transport->fd(), transport->wanted_events() != 0, deadline, stop);
    }
    return transport;
}

} // namespace rmqha::amqp
