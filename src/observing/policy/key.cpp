#include "policy/key.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"
#include "policy/export.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <limits>

namespace rmqha::policy {
namespace {

using nlohmann::json;

constexpr auto k_whole = ValueKind::whole;
constexpr auto k_count = ValueKind::count;
constexpr auto k_amount = ValueKind::amount;
constexpr auto k_text = ValueKind::text;
constexpr auto k_word = ValueKind::word;

constexpr std::array k_keys{
    Key{"alternate-exchange", k_text, {}, "x"},
    Key{"consumer-disconnected-timeout", k_count, {}, "q"},
    Key{"consumer-timeout", k_count, {}, "cqs"},
    Key{"dead-letter-exchange", k_text, {}, "cq"},
    Key{"dead-letter-routing-key", k_text, {}, "cq"},
    Key{"dead-letter-strategy", k_word, "at-most-once|at-least-once", "q"},
    Key{"delayed-retry-max", k_amount, {}, "q", true, Merge::lower},
    Key{"delayed-retry-min", k_amount, {}, "q", true, Merge::higher},
    Key{"delayed-retry-type", k_word, "all|failed|returned|disabled", "q", true},
    Key{"delivery-limit", k_whole, {}, "q", true, Merge::lower}, // below 0: none, from RabbitMQ 4 on
    Key{"expires", k_amount, {}, "cq", true, Merge::lower},
    Key{"federation-upstream", k_text, {}, "cqx"},
    Key{"federation-upstream-pattern", k_text, {}, "cqx"},
    Key{"federation-upstream-set", k_text, {}, "cqx"},
    Key{"ha-mode", k_word, "all|exactly|nodes", "c", true, Merge::mirrors},
    Key{"ha-params", ValueKind::params, {}, "c", true, Merge::mirrors},
    Key{"ha-promote-on-failure", k_word, "always|when-synced", "c"},
    Key{"ha-promote-on-shutdown", k_word, "always|when-synced", "c"},
    Key{"ha-sync-batch-size", k_amount, {}, "c", true},
    Key{"ha-sync-mode", k_word, "automatic|manual", "c", true},
    Key{"initial-cluster-size", k_count, {}, "s"},
    Key{"max-age", ValueKind::age, {}, "s"},
    Key{"max-in-memory-bytes", k_count, {}, "q", true, Merge::lower},
    Key{"max-in-memory-length", k_count, {}, "q", true, Merge::lower},
    Key{"max-length", k_count, {}, "cq", true, Merge::lower},
    Key{"max-length-bytes", k_count, {}, "cqs", true, Merge::lower},
    Key{"member-placement-tag", k_text, {}, "q", true},
    Key{"message-ttl", k_count, {}, "cq", true, Merge::lower},
    Key{"overflow", k_word, "drop-head|reject-publish|reject-publish-dlx", "cq", true},
    Key{"queue-leader-locator", k_word, "client-local|balanced|random|least-leaders", "cqs"},
    Key{"queue-master-locator", k_word, "client-local|min-masters|random", "c", true},
    Key{"queue-mode", k_word, "default|lazy", "c"},
    Key{"queue-version", k_amount, {}, "c", true},
    Key{"stream-filter-size-bytes", k_count, {}, "s"},
    Key{"stream-max-segment-size-bytes", k_count, {}, "s"},
    Key{"target-group-size", k_amount, {}, "q", true, Merge::higher},
};

std::vector<std::string> words_of(Key const& key)
{
    std::vector<std::string> words;
    for (std::size_t at = 0; at <= key.words.size();) {
        auto const end = std::min(key.words.find('|', at), key.words.size());
        words.emplace_back(key.words.substr(at, end - at));
        at = end + 1;
    }
    return words;
}

bool is_age(std::string const& text)
{
    return text.size() >= 2 && text.find_first_not_of("0123456789") == text.size() - 1 &&
           std::string_view("YMDhms").find(text.back()) != std::string_view::npos;
}

bool is_node_list(json const& value)
{
    return value.is_array() && !value.empty() &&
           std::all_of(value.begin(), value.end(), [](json const& node) { return node.is_string(); });
}

constexpr std::array<std::string_view, 6> k_milliseconds{"consumer-disconnected-timeout",
                                                         "consumer-timeout",
                                                         "delayed-retry-max",
                                                         "delayed-retry-min",
                                                         "expires",
                                                         "message-ttl"};

/// What a number counts, where that is easily mistaken.
char const* unit_of(Key const& key)
{
    return std::ranges::find(k_milliseconds, key.name) != k_milliseconds.end() ? " of milliseconds"
           : key.name.ends_with("bytes")                                       ? " of bytes"
                                                                               : "";
}

/// The number for what was written with a unit; else null.
json without_unit(Key const& key, std::string const& text)
{
    auto const time = base::parse_duration(text);
    auto const size = base::parse_size(text);
    std::string_view const unit = unit_of(key);
    return unit == " of milliseconds" && time ? json(time->count()) : unit == " of bytes" && size ? json(*size) : json();
}

std::string wanted(Key const& key)
{
    switch (key.kind) {
    case ValueKind::whole:
        return "a whole number";
    case ValueKind::count:
        return fmt::format("a whole number{} of at least 0", unit_of(key));
    case ValueKind::amount:
        return fmt::format("a whole number{} of at least 1", unit_of(key));
    case ValueKind::text:
        return "a string";
    case ValueKind::age:
        return "a number with a unit (Y, M, D, h, m or s), such as 7D";
    case ValueKind::params:
        return "a number of replicas or a list of node names";
    case ValueKind::word:
        break;
    }
    return fmt::format("one of {}", fmt::join(words_of(key), ", "));
}

bool fits(Key const& key, json const& value)
{
    auto const at_least = [&value](std::int64_t low) {
        return value.is_number_integer() && value <= std::numeric_limits<std::int64_t>::max() && value >= low;
    };
    switch (key.kind) {
    case ValueKind::whole:
        return at_least(std::numeric_limits<std::int64_t>::min());
    case ValueKind::count:
        return at_least(0);
    case ValueKind::amount:
        return at_least(1);
    case ValueKind::text:
        return value.is_string();
    case ValueKind::age:
        return value.is_string() && is_age(value.get<std::string>());
    case ValueKind::params:
        return at_least(1) || is_node_list(value);
    case ValueKind::word:
        break;
    }
    auto const words = words_of(key);
    return value.is_string() && std::ranges::find(words, value.get<std::string>()) != words.end();
}

std::string near(Key const& key, json const& value)
{
    if (auto const number = value.is_string() ? without_unit(key, value.get<std::string>()) : json(); !number.is_null()) {
        return fmt::format(" Write {}={}.", key.name, base::json_text(number));
    }
    return key.kind == ValueKind::word && value.is_string()
               ? base::did_you_mean(value.get<std::string>(), words_of(key))
               : std::string();
}

/// What ha-mode says of its companions. Source: rabbit_mirror_queue_misc.erl, and measured on 3.10.8.
void add_mirroring_problems(management::PolicyDefinition const& definition, std::vector<std::string>& problems)
{
    auto const has = [&](char const* key) { return definition.contains(key); };
    if (!has("ha-mode")) {
        for (auto const* const key : {"ha-params", "ha-sync-mode", "ha-promote-on-failure", "ha-promote-on-shutdown"}) {
            if (has(key)) {
                problems.push_back(fmt::format("{}: requires ha-mode", key));
            }
        }
        return;
    }
    auto const mode = definition.at("ha-mode");
    auto const params = has("ha-params") ? base::parsed_json<json>(definition.at("ha-params")) : json();
    if (mode == "\"all\"" && has("ha-params")) {
        problems.emplace_back("ha-params: not allowed with ha-mode all");
    } else if (mode == "\"exactly\"" && !params.is_number_integer()) {
        problems.emplace_back("ha-params: ha-mode exactly requires a number of replicas");
    } else if (mode == "\"nodes\"" && !is_node_list(params)) {
        problems.emplace_back("ha-params: ha-mode nodes requires a list of node names");
    }
}

/// What the keys of delayed retries say of each other. Source: rabbit_quorum_queue.erl of 4.3.6.
void add_retry_problems(management::PolicyDefinition const& definition, std::vector<std::string>& problems)
{
    auto const value_in = [&](char const* key) {
        return definition.contains(key) ? base::parsed_json<json>(definition.at(key)) : json();
    };
    auto const type = value_in("delayed-retry-type");
    auto const min = value_in("delayed-retry-min");
    auto const max = value_in("delayed-retry-max");
    if (!type.is_null() && type != "disabled" && min.is_null()) {
        problems.emplace_back("delayed-retry-type: requires delayed-retry-min");
    }
    if (min.is_number_integer() && max.is_number_integer() && max < min) {
        problems.emplace_back("delayed-retry-max: below delayed-retry-min");
    }
}

std::vector<std::string> known_names()
{
    std::vector<std::string> names;
    for (auto const& key : k_keys) {
        names.emplace_back(key.name);
    }
    return names;
}

} // namespace

std::span<Key const> keys()
{
    return k_keys;
}

Key const* find_key(std::string_view name)
{
    auto const* const found = std::ranges::find(k_keys, name, &Key::name);
    return found == k_keys.end() ? nullptr : found;
}

bool has_unknown_key(management::PolicyDefinition const& definition)
{
    return std::ranges::any_of(definition, [](auto const& entry) { return find_key(entry.first) == nullptr; });
}

bool lacks_for_at_least_once(management::PolicyDefinition const& definition, std::string const& prefix)
{
    auto const is = [&](char const* key, char const* value) {
        auto const found = definition.find(prefix + key);
        return found != definition.end() && found->second == value;
    };
    return is("dead-letter-strategy", R"("at-least-once")") &&
           !(is("overflow", R"("reject-publish")") && definition.contains(prefix + "dead-letter-exchange"));
}

std::string value_of(std::string const& key, std::string const& text)
{
    auto const as_text = [](std::string const& word) { return base::json_text(json(word)); };
    auto const* const known = find_key(key);
    auto const value = base::parsed_json<json>(text);
    if (known == nullptr) {
        return value.is_discarded() ? as_text(text) : base::json_text(value);
    }
    if (auto const number = without_unit(*known, text); value.is_discarded() && fits(*known, number)) {
        return base::json_text(number);
    }
    if (known->kind == ValueKind::params && value.is_discarded()) {
        auto nodes = json::array();
        for (std::size_t at = 0; at <= text.size();) {
            auto const end = std::min(text.find(',', at), text.size());
            nodes.push_back(text.substr(at, end - at));
            at = end + 1;
        }
        return base::json_text(nodes);
    }
    bool const wants_number =
        known->kind == ValueKind::whole || known->kind == ValueKind::count || known->kind == ValueKind::amount;
    auto const found = (wants_number || known->kind == ValueKind::params || value.is_string()) && !value.is_discarded()
                           ? value
                           : json(text);
    if (!fits(*known, found)) {
        throw base::Error(base::ExitCode::usage, fmt::format("{}: \"{}\" is not {}", key, text, wanted(*known)),
                          near(*known, found).empty() ? "" : near(*known, found).substr(1));
    }
    return base::json_text(found);
}

json typed_value(std::string const& key, json const& value)
{
    auto const* const known = find_key(key);
    if (known == nullptr || fits(*known, value)) {
        return value;
    }
    auto const text = value.is_string() ? value.get<std::string>() : base::json_text(value);
    auto number = base::parsed_json<json>(text);
    if (number.is_number_float()) {
        number = base::required_json<json>(base::json_text(number_json(number.get<double>())));
    }
    number = number.is_discarded() ? without_unit(*known, text) : number;
    return number.is_number() && fits(*known, number) ? number : value;
}

std::string value_problem(Key const& key, json const& value)
{
    return fits(key, value) ? "" : fmt::format("{} is not {}", base::json_text(value), wanted(key));
}

std::vector<std::string> problems_of(management::PolicyDefinition const& definition, CheckOptions const& options)
{
    std::vector<std::string> problems;
    if (definition.empty()) {
        problems.emplace_back("the definition is empty");
    }
    for (auto const& [name, text] : definition) {
        auto const* const key = find_key(name);
        if (key == nullptr) {
            if (!options.allow_unknown) {
                problems.push_back(
                    fmt::format("\"{}\": no such key.{}", name, base::did_you_mean(name, known_names())));
            }
            continue;
        }
        auto const value = base::parsed_json<json>(text);
        if (!fits(*key, value)) {
            problems.push_back(fmt::format("{}: {} is not {}", name, text, wanted(*key)));
        }
        if (options.kind == management::PolicyKind::operator_policy && !key->for_operators && !options.allow_unknown) {
            problems.push_back(fmt::format("{}: not allowed in an operator policy", name));
        }
    }
    add_mirroring_problems(definition, problems);
    add_retry_problems(definition, problems);
    return problems;
}

} // namespace rmqha::policy
