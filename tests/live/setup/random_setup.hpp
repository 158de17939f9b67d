#pragma once

#include <nlohmann/json_fwd.hpp>

#include <random>
#include <string>

namespace rmqha::test {

/// Definitions of a small cluster, drawn at random: vhosts, users, permissions, exchanges, queues, bindings, policies
/// and parameters that a broker of this version takes, in random order. `user` is in it as administrator, as is vhost
/// "/".
nlohmann::json random_setup(std::mt19937& random, std::string const& user, std::string const& version);

/// What definitions say, whoever wrote them: comparable lists without passwords, the cluster's name and what only some
/// versions tell.
nlohmann::json comparable(nlohmann::json definitions);

} // namespace rmqha::test
