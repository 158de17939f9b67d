#pragma once

#include "failover/watch.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::failover {

/// How far the controllers have got with a node.
enum class Stage {
    up,        ///< takes traffic
    draining,  ///< taken out of traffic gently
    down,      ///< taken out of traffic, and its failure acted upon
    returning, ///< runs again, and is not let in before its replicas have caught up
};
std::string_view to_string(Stage stage);

/// What was done about a node.
struct Acted {
    Stage stage = Stage::up;
    std::chrono::system_clock::time_point since{};
    std::string name{}; ///< the node's Erlang name, if it was known
};

/// What is handed from one active controller to the next: what was acted upon, so that nobody does it again. A new
/// number is written down, and confirmed by the broker, before anything is done.
struct Token {
    std::uint64_t number = 0;           ///< grows with each that is written
    std::string holder;                 ///< who wrote it: "host (pid 123)"
    std::map<std::string, Acted> nodes; ///< by address; none that is up and takes traffic again

    Stage stage(std::string const& address) const;
    void set(std::string const& address, Stage stage, std::chrono::system_clock::time_point now);
};

/// Puts what is said of a node by an address that is not among `nodes`, as another controller calls it, under the one
/// that its name has there. What is said by that already stays. False when there was nothing to do. Pure.
bool readdress(Token& token, std::vector<Watched> const& nodes);

std::string token_text(Token const& token);
/// Nothing when the text is no token.
std::optional<Token> parse_token(std::string const& text);

/// What is to be done about a node: to get from the stage it is in to the one it should be in. Nothing to do when they
/// are the same. `caught_up`: its replicas are current, or are not waited for. Pure.
Stage wanted(Stage now, Standing standing, bool caught_up);

} // namespace rmqha::failover
