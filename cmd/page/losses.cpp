#include "cmd/page/losses.hpp"

#include "cmd/page/parts.hpp"

#include "output/or_null.hpp"
#include "output/text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

std::string bystander_loss_text(safety::Objection const& harm)
{
    return safety::is_unchecked(harm)
               ? fmt::format("{} were {}", harm.object, harm.reason)
               : fmt::format("{} {} {} ({})", harm.object, harm.loss->certain ? "lost" : "may have lost",
                             amount_of(*harm.loss), text_of(harm.loss->cause));
}

std::string bystander_losses_page(safety::Harms const& losses, output::Layout layout)
{
    std::string page;
    for (auto const& harm : losses) {
        page += wrapped(output::escaped(bystander_loss_text(harm)), layout.width, 2) + "\n";
    }
    return page;
}

nlohmann::ordered_json loss_json(std::optional<safety::Loss> const& loss)
{
    if (!loss) {
        return nullptr;
    }
    return {{"key", key_of(loss->cause)},
            {"messages", output::or_null<nlohmann::ordered_json>(loss->messages)},
            {"certain", loss->certain}};
}

nlohmann::ordered_json bystander_losses_json(safety::Harms const& losses)
{
    using Json = nlohmann::ordered_json;
    auto list = Json::array();
    for (auto const& harm : losses) {
        auto& json = list.emplace_back(Json{{"vhost", harm.queue.empty() ? Json() : Json(harm.vhost)},
                                            {"queue", harm.queue.empty() ? Json() : Json(harm.queue)},
                                            {"code", harm.code},
                                            {"reason", harm.reason}});
        json.update(loss_json(harm.loss));
    }
    return list;
}

} // namespace rmqha::cmd
