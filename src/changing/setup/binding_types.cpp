#include "setup/binding_types.hpp"

#include "setup/topologies.hpp"
#include "topology/binding_arguments.hpp"

#include <algorithm>

namespace rmqha::setup {

ArgumentTypes argument_types(Object const& binding)
{
    if (!has_arguments(binding.id) || !binding.fields.contains("properties_key")) {
        return ArgumentTypes::plain;
    }
    auto const table = topology::exact_arguments(binding_of(binding));
    if (!table) {
        return ArgumentTypes::unknown;
    }
    bool const plain = !has_placeholder(binding.id) && std::ranges::all_of(*table, [](amqp::Field const& field) {
        auto const& data = field.value.data;
        return field.value.type == amqp::NumberType::widest &&
               (std::holds_alternative<bool>(data) || std::holds_alternative<std::int64_t>(data) ||
                std::holds_alternative<double>(data) || std::holds_alternative<std::string>(data));
    });
    return plain ? ArgumentTypes::plain : ArgumentTypes::special;
}

bool has_placeholder(Identity const& binding)
{
    auto const& arguments = binding.names.back();
    return arguments.contains(R"(:"undefined")") || arguments.contains(R"("Not UTF-8, base64 is: )");
}

std::vector<Identity> drop_needless_keys(Desired& state)
{
    std::vector<Identity> unknown;
    for (auto& object : state.objects) {
        if (!has_arguments(object.id)) {
            continue;
        }
        auto const types = argument_types(object);
        if (types == ArgumentTypes::unknown || !object.fields.contains("properties_key")) {
            unknown.push_back(object.id);
        } else if (types == ArgumentTypes::plain) {
            object.fields.erase("properties_key");
        }
    }
    return unknown;
}

} // namespace rmqha::setup
