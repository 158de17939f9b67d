#pragma once

#include "management/answer.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>

// Missing or forbidden? Newer brokers answer 404 in a vhost where the user has no permission, and what is there must
// not be reported as missing. Only further requests tell the two apart.
namespace rmqha::management {

/// The vhost that a path of the API reaches into, as the path spells it; nothing if it names none.
std::optional<std::string_view> encoded_vhost_in(std::string_view path);

/// A path that is found if the user has a permission in the vhost.
std::string access_probe(std::string_view encoded_vhost);

/// Whether a vhost whose access_probe() was not found may exist all the same. `listed` is the answer to path::k_vhosts,
/// which has all of them only for a user who may monitor.
bool may_be_hidden(Whoami const& user, std::string_view encoded_vhost, Answer<std::vector<Vhost>> const& listed);

/// `result` of a request for `path`; but a 404 stands only if the object or its vhost is missing. Otherwise it is the
/// 401 of older brokers, or whatever kept `get` from finding out.
http::Result missing_or_forbidden(http::Result result, std::string_view path, Whoami const& user,
                                  std::function<http::Result(std::string const& path)> const& get);

} // namespace rmqha::management
