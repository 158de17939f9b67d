#pragma once

#include <string_view>

namespace rmqha::deploy {

/// Settings of rabbitmq.conf that have a node serve TLS with the certificate in /etc/rabbitmq/tls. Pure.
std::string_view tls_conf();

} // namespace rmqha::deploy
