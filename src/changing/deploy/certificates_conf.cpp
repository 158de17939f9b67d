#include "deploy/certificates_conf.hpp"

namespace rmqha::deploy {

std::string_view tls_conf()
{
    return R"(# TLS for clients, the management API and metrics. The same on all nodes; each has its own certificate.

listeners.ssl.default = 5671
ssl_options.cacertfile = /etc/rabbitmq/tls/ca.pem
ssl_options.certfile = /etc/rabbitmq/tls/cert.pem
ssl_options.keyfile = /etc/rabbitmq/tls/key.pem
ssl_options.versions.1 = tlsv1.3
ssl_options.versions.2 = tlsv1.2
# Clients log in with a password. One that shows a certificate must have it from the same authority.
ssl_options.verify = verify_peer
ssl_options.fail_if_no_peer_cert = false

# Named, since the port without TLS would close otherwise.
management.tcp.port = 15672
management.ssl.port = 15671
management.ssl.cacertfile = /etc/rabbitmq/tls/ca.pem
management.ssl.certfile = /etc/rabbitmq/tls/cert.pem
management.ssl.keyfile = /etc/rabbitmq/tls/key.pem

prometheus.tcp.port = 15692
prometheus.ssl.port = 15691
prometheus.ssl.cacertfile = /etc/rabbitmq/tls/ca.pem
prometheus.ssl.certfile = /etc/rabbitmq/tls/cert.pem
prometheus.ssl.keyfile = /etc/rabbitmq/tls/key.pem

# When all clients use TLS, close the port without it:
#listeners.tcp = none
)";
}

} // namespace rmqha::deploy
