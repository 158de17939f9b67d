#pragma once

#include "base/told.hpp"
#include "management/clients.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

/// Who may use a broker, and where it listens. Read as answer.hpp has it.
namespace rmqha::management {

struct User {
    std::string name;
    std::vector<std::string> tags;
    std::string password_hash; ///< Base64 of four bytes of salt and the hash; empty: no login by password, or not told
    std::string hashing;       ///< "rabbit_password_hashing_sha256"
    bool is_hash_known = true;
};

Answer<std::vector<User>> read_users(http::Result const& result);
/// The same, with the hashes that only the definitions have, as is planned from RabbitMQ 4.4 on.
Answer<std::vector<User>> read_users_with_hashes(http::Result const& result,
                                                 std::function<http::Result(std::string const& path)> const& get);
/// Listeners of all nodes, from the overview.
Answer<std::vector<Listener>> read_listeners(http::Result const& result);
/// The addresses that web plugins of each node were configured with, from /api/nodes: up to RabbitMQ 3.x the overview
/// has "::" for all of them. Those configured with none are left out.
Answer<std::vector<Listener>> read_web_addresses(http::Result const& result);
/// `listeners` with the addresses that the web plugins told themselves.
std::vector<Listener> corrected(std::vector<Listener> listeners, std::vector<Listener> const& web);

} // namespace rmqha::management
