#include "policy/rights.hpp"

#include "base/units.hpp"
#include "policy/requests.hpp"
#include "session/management.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::policy {

std::string Rights::obstacle(PolicyKind kind) const
{
    if (kind == PolicyKind::policy) {
        return is_policymaker ? "" : "changing policies requires the tag policymaker";
    }
    return has_fixed_operator_policies ? "this broker allows no changes to operator policies"
           : is_administrator          ? ""
                                       : "changing operator policies requires the tag administrator";
}

Rights get_rights(session::Management& api)
{
    auto const user = api.get(management::path::k_whoami, management::read_whoami, "login");
    auto const overview = api.get(management::path::k_overview, management::read_overview, "overview");
    return {user.is_policymaker(), user.is_administrator(), overview.has_fixed_operator_policies};
}

std::vector<Policy> set_aside_fixed(std::vector<Policy>& actual, Desired const& desired, Rights const& rights)
{
    if (rights.obstacle(PolicyKind::operator_policy).empty()) {
        return {};
    }
    auto fixed = not_in_file(desired, actual);
    std::erase_if(fixed, [](Policy const& one) { return one.kind == PolicyKind::policy; });
    std::erase_if(actual,
                  [&](Policy const& one) { return std::ranges::count(fixed, identity_of(one), identity_of) > 0; });
    return fixed;
}

std::string fixed_policies_text(std::vector<Policy> const& fixed, Rights const& rights)
{
    return fmt::format("keeping {}{}: {}", title_of(fixed.front()),
                       fixed.size() > 1 ? " and " + base::counted(fixed.size() - 1, "other") : "",
                       rights.obstacle(PolicyKind::operator_policy));
}

} // namespace rmqha::policy
