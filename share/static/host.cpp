// What the static program (scripts/link-static) does differently, so that it needs nothing of its host.
// The linker's --wrap=NAME sends all calls of NAME to __wrap_NAME.

#include <nss.h>
#include <openssl/crypto.h>
#include <unistd.h>

#include <cstdlib>
#include <string_view>

namespace rmqha::linked {

/// A function that http/curl.hpp or serve/microhttpd.hpp names; nullptr for any other. Written by scripts/link-static.
void* function_named(std::string_view name);

void* open_library(char const* file, int flags) __asm__("__wrap_dlopen");
void* find_function(void* library, char const* name) __asm__("__wrap_dlsym");
char const* system_certificates() __asm__("__wrap_X509_get_default_cert_file");

/// The libraries of base::Deferred are in the program. No other is loaded: it would bring a second C library.
void* open_library(char const* file, int /*flags*/)
{
    std::string_view const name = file == nullptr ? "" : file;
    bool const inside = name.starts_with("libcurl.so") || name.starts_with("libmicrohttpd.so");
    return inside ? reinterpret_cast<void*>(&function_named) : nullptr; // any address serves as the handle
}

void* find_function(void* /*library*/, char const* name)
{
    return function_named(name);
}

/// OpenSSL asks for this, for AMQP and for curl, unless SSL_CERT_FILE or --cacert names a file.
char const* system_certificates()
{
    for (char const* const file : {
             "/etc/ssl/certs/ca-certificates.crt",                // Debian, Ubuntu, Alpine, Arch
             "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", // Red Hat, Fedora
             "/etc/pki/tls/certs/ca-bundle.crt",                  // their older releases
             "/etc/ssl/ca-bundle.pem",                            // SUSE
         }) {
        if (::access(file, R_OK) == 0) {
            return file;
        }
    }
    return "/etc/ssl/cert.pem";
}

namespace {

[[gnu::constructor]] void ignore_modules_of_host()
{
    // These sources are part of the C library. /etc/nsswitch.conf may name others, which glibc would load.
    ::__nss_configure_lookup("hosts", "files dns");
    ::__nss_configure_lookup("passwd", "files");
    ::__nss_configure_lookup("services", "files");
    // The host's openssl.cnf is written for another build of OpenSSL, and may ask for its providers.
    if (std::getenv("OPENSSL_CONF") == nullptr) {
        OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, nullptr);
    }
}

} // namespace

} // namespace rmqha::linked
