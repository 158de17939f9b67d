#pragma once

#include "output/layout.hpp"
#include "site/findings.hpp"

#include <nlohmann/json_fwd.hpp>

namespace rmqha::cmd {

struct SiteReport {
    site::Status status;
    std::vector<health::Finding> findings;
};

// All pure.
std::string site_status_page(SiteReport const& report, output::Layout layout);
std::string site_status_nagios(SiteReport const& report);
nlohmann::ordered_json site_status_json(SiteReport const& report);

} // namespace rmqha::cmd
