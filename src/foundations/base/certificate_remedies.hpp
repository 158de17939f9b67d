#pragma once

/// What mends a node's certificate that clients reject. Whoever finds the fault says it in these words.
namespace rmqha::base {

inline constexpr char const* k_renew_certificate =
    "renew the certificate on the node (or a CA of its chain that ends first)";
inline constexpr char const* k_match_key = "give the node the key that belongs to its certificate";
inline constexpr char const* k_match_name = "give the node a certificate for the name that clients use";
inline constexpr char const* k_complete_chain =
    "add the intermediate CA to the node's cacertfile, or give clients the CA that signed its certificate";

} // namespace rmqha::base
