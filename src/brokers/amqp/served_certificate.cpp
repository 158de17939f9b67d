#include "amqp/served_certificate.hpp"

#include "amqp/failure.hpp"
#include "amqp/tls_session.hpp"
#include "amqp/transport.hpp"
#include "base/address.hpp"
#include "base/stop.hpp"

#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>

namespace rmqha::amqp {
namespace {

constexpr auto* k_closed = "connection closed";

std::string subject_of(X509 const* certificate)
{
    std::unique_ptr<BIO, decltype(&BIO_free)> const text(BIO_new(BIO_s_mem()), BIO_free);
    X509_NAME_print_ex(text.get(), X509_get_subject_name(certificate), 0, XN_FLAG_RFC2253);
    char* data = nullptr;
    auto const size = BIO_ctrl(text.get(), BIO_CTRL_INFO, 0, static_cast<void*>(&data));
    return {data, static_cast<std::size_t>(size)};
}

/// When the first certificate of the chain ends. A root that the server sends counts only if the chain leads to it.
std::optional<std::chrono::system_clock::time_point> end_of_chain(SSL* session)
{
    bool const is_verified = SSL_get_verify_result(session) == X509_V_OK;
    auto const* const chain = is_verified ? SSL_get0_verified_chain(session) : SSL_get_peer_cert_chain(session);
    std::optional<std::chrono::system_clock::time_point> first;
    for (int i = 0; i < sk_X509_num(chain); ++i) {
        auto* const certificate = sk_X509_value(chain, i);
        std::tm end{};
        if ((i == 0 || is_verified || X509_self_signed(certificate, 0) != 1) &&
            ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &end) == 1) {
            auto const time = std::chrono::system_clock::from_time_t(timegm(&end));
            first = std::min(first.value_or(time), time);
        }
    }
    return first;
}

ServedCertificate certificate_of(SSL* session, std::string const& name)
{
    auto* const certificate = SSL_get0_peer_certificate(session);
    if (certificate == nullptr) {
        return {};
    }
    auto const verified = SSL_get_verify_result(session);
    return {.subject = subject_of(certificate),
            .expires = end_of_chain(session),
            .matches = (base::ip_version(name) != 0
                            ? X509_check_ip_asc(certificate, name.c_str(), 0)
                            : X509_check_host(certificate, name.c_str(), name.size(), 0, nullptr)) == 1,
            .not_trusted = verified == X509_V_OK ? "" : X509_verify_cert_error_string(verified)};
}

/// `preamble` is sent before the handshake.
ServedCertificate shake_hands(CertificateQuestion const& question, std::string_view preamble, base::TimePoint deadline,
                              base::Stop const& stop)
{
    auto const context = question.authorities ? make_tls_context({.cacert = *question.authorities, .insecure = true})
                                              : TlsContext(SSL_CTX_new(TLS_client_method()));
    // Suspends the handshake. The broker would log an error for a client without a certificate.
    SSL_CTX_set_client_cert_cb(context.get(), [](SSL*, X509**, EVP_PKEY**) { return -1; });
    base::Fd fd;
    try {
        fd = connect_any(resolve(question.host, question.port, deadline, stop), deadline, stop);
    } catch (Failure const& failure) {
        if (std::string_view(failure.what()).ends_with(std::strerror(ECONNRESET))) { // accepted, and closed at once
            return {.failure = k_closed};
        }
        throw;
    }
    if (!preamble.empty() && ::send(fd.get(), preamble.data(), preamble.size(), MSG_NOSIGNAL) < 0) {
        return {.failure = k_closed};
    }
    TlsSession const session(SSL_new(context.get()));
    SSL_set_fd(session.get(), fd.get());
    if (base::ip_version(question.server_name) == 0) {
        SSL_set_tlsext_host_name(session.get(), question.server_name.c_str());
    }
    for (;;) {
        ERR_clear_error();
        auto const state = SSL_get_error(session.get(), SSL_connect(session.get()));
        if (state == SSL_ERROR_WANT_READ || state == SSL_ERROR_WANT_WRITE) {
            await_handshake(fd.get(), state == SSL_ERROR_WANT_WRITE, deadline, stop);
            continue;
        }
        auto const reason = ERR_GET_REASON(ERR_peek_last_error());
        auto const text = openssl_reason();
        auto served = certificate_of(session.get(), question.server_name);
        if (state == SSL_ERROR_NONE) {
            SSL_shutdown(session.get());
        } else if (state != SSL_ERROR_WANT_X509_LOOKUP) {
            // A node that cannot read its files closes the connection.
            bool const is_closed = state != SSL_ERROR_SSL || reason == SSL_R_UNEXPECTED_EOF_WHILE_READING;
            if (!served.expires && !is_closed && reason < SSL_AD_REASON_OFFSET) { // what came was no TLS
                throw Failure(FailureKind::tls, "no certificate received");
            }
            served.failure = is_closed ? k_closed : text;
        }
        return served;
    }
}

} // namespace

ServedCertificate served_certificate(CertificateQuestion const& question, base::TimePoint deadline,
                                     base::Stop const& stop)
{
    auto served = shake_hands(question, {}, deadline, stop);
    if (served.expires || served.failure != k_closed) {
        return served;
    }
    // A listener behind a load balancer may close every connection that lacks the header of the PROXY protocol.
    try {
        auto proxied = shake_hands(question, "PROXY UNKNOWN\r\n", deadline, stop);
        return proxied.expires ? proxied : served;
    } catch (Failure const&) {
        return served;
    }
}

} // namespace rmqha::amqp
