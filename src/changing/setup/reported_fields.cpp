#include "setup/reported_fields.hpp"

#include "base/error.hpp"
#include "management/fields.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::setup {

void require_reported_fields(nlohmann::json const& entry, Form const& form, std::string const& place)
{
    std::vector<std::string> fields{std::string(form.vhost)};
    for (auto const& member : form.members) {
        // Definitions have no internal exchanges, and those of RabbitMQ 4.3 lack that field.
        if (!member.standard.empty() && member.name != "internal") {
            fields.emplace_back(member.name);
        }
    }
    if (form.kind == Kind::user) {
        fields.emplace_back("tags");
        fields.emplace_back(management::text(entry, "password_hash").empty() ? "" : "hashing_algorithm");
    }
    for (auto const& field : fields) {
        if (!field.empty() && !entry.contains(field)) {
            throw base::Error(
                base::ExitCode::protocol, fmt::format(R"({}: the broker does not report "{}")", place, field),
                "Nothing was changed. A newer rmqha may know this release; a proxy may have changed the answer.");
        }
    }
}

} // namespace rmqha::setup
