#include "health/silence.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "health/checks.hpp"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <cctype>
#include <sstream>

namespace rmqha::health {
namespace {

bool is_silenced_object(Object const& object, std::string const& pattern)
{
    auto const& node = object.node();
    auto const names = object.queue().empty()
                           ? std::vector{object.text(), object.vhost(), node, node.substr(node.find('@') + 1)}
                           : std::vector{object.text(), object.queue(), object.vhost() + "/" + object.queue()};
    return std::ranges::any_of(names, [&](std::string const& name) {
        return name == pattern || (!name.empty() && ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0);
    });
}

} // namespace

std::vector<Silence> parse_silences(std::vector<std::string> const& texts)
{
    std::vector<Silence> silences;
    auto const all = codes_of(checks());
    for (auto const& text : texts) {
        auto const colon = text.find(':');
        auto const object = colon == std::string::npos ? "" : text.substr(colon + 1);
        if (colon == 0 || (colon != std::string::npos && object.empty())) {
            throw base::Error(base::ExitCode::usage,
                              fmt::format(R"(cannot silence "{}": one side of the colon is empty)", text),
                              base::k_unset_variable_hint);
        }
        std::istringstream codes(text.substr(0, colon));
        for (std::string code; std::getline(codes >> std::ws, code, ',');) {
            std::ranges::transform(code, code.begin(), [](unsigned char c) { return std::toupper(c); });
            if (!all.contains(code)) {
                throw base::Error(base::ExitCode::usage,
                                  fmt::format(R"(cannot silence "{}": the checks have no such code)", code),
                                  "Write CODE or CODE:OBJECT; rmqha-monitor(1) lists the codes." +
                                      base::did_you_mean(code, std::vector(all.begin(), all.end())));
            }
            silences.push_back({code, object});
        }
    }
    return silences;
}

std::size_t silence(std::vector<Finding>& findings, std::vector<Silence> const& silences)
{
    return std::erase_if(findings, [&](Finding const& finding) {
        return finding.severity >= Severity::warning && std::ranges::any_of(silences, [&](Silence const& one) {
                   return one.code == finding.code &&
                          (one.object.empty() || is_silenced_object(finding.object, one.object));
               });
    });
}

} // namespace rmqha::health
