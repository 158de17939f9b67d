#pragma once

#include "base/clock.hpp"
#include "base/connection_options.hpp"

#include <openssl/ssl.h>

#include <memory>
#include <string>

namespace rmqha::base {
class Stop;
}

/// OpenSSL's objects, for this module alone.
namespace rmqha::amqp {

struct FreeContext {
    void operator()(SSL_CTX* context) const noexcept { SSL_CTX_free(context); }
};
struct FreeSession {
    void operator()(SSL* session) const noexcept { SSL_free(session); }
};
using TlsContext = std::unique_ptr<SSL_CTX, FreeContext>;
using TlsSession = std::unique_ptr<SSL, FreeSession>;

/// Of the last error of this thread.
std::string openssl_reason();

/// Throws Error(config) for unusable files.
TlsContext make_tls_context(base::TlsOptions const& options);

/// Until the socket is ready for the next step of a handshake. Throws Failure(timed_out), Interrupted.
void await_handshake(int fd, bool writes, base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::amqp
