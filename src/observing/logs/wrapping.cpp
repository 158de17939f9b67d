#include "logs/wrapping.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace rmqha::logs {
namespace {

constexpr std::size_t k_longest_name = 255;

bool is_digit(char letter)
{
    return letter >= '0' && letter <= '9';
}

/// Whether the text begins as `pattern` does, where 0 stands for a digit.
bool looks_like(std::string_view text, std::string_view pattern)
{
    return text.size() >= pattern.size() &&
           std::equal(pattern.begin(), pattern.end(), text.begin(),
                      [](char wanted, char letter) { return wanted == '0' ? is_digit(letter) : wanted == letter; });
}

/// The word up to the next blank, which is taken off with it. Empty when none follows, or it is too long for a name.
std::string_view take_word(std::string_view& text)
{
    auto const end = text.substr(0, k_longest_name + 1).find(' ');
    if (end == std::string_view::npos || end == 0) {
        return {};
    }
    auto const word = text.substr(0, end);
    text.remove_prefix(end + 1);
    return word;
}

/// "[pod/mq-0/rabbitmq] "
bool take_pod(Wrapped& line)
{
    auto text = line.text;
    constexpr std::string_view k_start = "[pod/";
    if (!text.starts_with(k_start)) {
        return false;
    }
    text.remove_prefix(k_start.size());
    auto const word = take_word(text);
    if (!word.ends_with(']')) {
        return false;
    }
    line.source = word.substr(0, word.find('/'));
    line.text = text;
    return true;
}

/// "mq-1  | ", also with the colours of its name.
bool take_service(Wrapped& line)
{
    auto const bar = line.text.substr(0, k_longest_name + 1).find('|');
    if (bar == std::string_view::npos || bar < 2 || line.text[bar - 1] != ' ') {
        return false;
    }
    auto const name = line.text.substr(0, line.text.find(' '));
    if (name.empty() ||
        line.text.substr(name.size(), bar - name.size()).find_first_not_of(' ') != std::string_view::npos) {
        return false;
    }
    line.source = name;
    line.text.remove_prefix(bar + 1);
    line.text = without_colours(line.text);
    if (line.text.starts_with(' ')) {
        line.text.remove_prefix(1);
    }
    line.text = without_colours(line.text);
    return true;
}

/// "2026-01-31T12:00:00.123456789Z ", then perhaps "stdout F "
bool take_stamp(Wrapped& line)
{
    auto text = line.text;
    if (!looks_like(text, "0000-00-00T00:00:00")) {
        return false;
    }
    auto const stamp = take_word(text);
    if (stamp.empty()) {
        return false;
    }
    line.stamp = stamp;
    line.text = text;
    for (std::string_view const stream : {"stdout F ", "stderr F ", "stdout P ", "stderr P "}) {
        if (text.starts_with(stream)) {
            line.text.remove_prefix(stream.size());
        }
    }
    return true;
}

/// "<30>" or, as RFC 5424 has it, "<30>1 ": of messages as they were sent.
void take_priority(std::string_view& text, std::optional<Level>& level)
{
    unsigned priority = 0;
    auto const end = text.substr(0, 5).find('>');
    if (!text.starts_with('<') || end == std::string_view::npos ||
        std::from_chars(text.data() + 1, text.data() + end, priority).ptr != text.data() + end) {
        return;
    }
    constexpr std::array k_severities{Level::emergency, Level::alert,  Level::critical, Level::error,
                                      Level::warning,   Level::notice, Level::info,     Level::debug};
    level = k_severities[priority % 8];
    text.remove_prefix(end + 1);
    if (text.starts_with("1 ")) {
        text.remove_prefix(2);
    }
}

/// "mq1 rabbitmq-server 4711 - - ", behind a stamp, as RFC 5424 has it; of structured data only that there is none.
bool take_fields(Wrapped& line, std::string_view text)
{
    auto const host = take_word(text);
    auto const program = take_word(text);
    auto const process = take_word(text);
    auto const id = take_word(text);
    if (id.empty() || !text.starts_with('-') ||
        (process != "-" && !std::all_of(process.begin(), process.end(), is_digit))) {
        return false;
    }
    line.source = host;
    line.program = program;
    line.text = text.substr(std::min<std::size_t>(2, text.size()));
    return true;
}

/// "Jan 31 12:00:00 mq1 rabbitmq-server[4711]: ", or with a whole stamp.
bool take_syslog(Wrapped& line)
{
    auto text = line.text;
    auto level = line.level;
    take_priority(text, level);
    auto stamp = line.stamp;
    bool const dated = !stamp.empty() || looks_like(text, "0000-00-00T00:00:00");
    if (stamp.empty()) {
        if (!dated && (text.size() < 16 ||
                       (!looks_like(text.substr(3), " 00 00:00:00") && !looks_like(text.substr(3), "  0 00:00:00")))) {
            return false;
        }
        auto const length = text.find(' ', dated ? 0 : 7);
        if (length == std::string_view::npos) {
            return false;
        }
        stamp = text.substr(0, length);
        text.remove_prefix(length + 1);
    }
    auto rest = text;
    auto const host = take_word(rest);
    auto const colon = rest.substr(0, k_longest_name).find(": ");
    auto const program = rest.substr(0, rest.find_first_of("[: "));
    bool const ends = colon != std::string_view::npos || rest.ends_with(':'); // of an empty message
    // Behind a stamp of today's form anything may come: there it takes a process to know a program.
    bool const known = !program.empty() && (!dated || rest.substr(program.size()).starts_with('['));
    if (!host.empty() && ends && known && !rest.substr(0, colon).contains(' ')) {
        line.source = host;
        line.program = program;
        line.text = colon == std::string_view::npos ? std::string_view() : rest.substr(colon + 2);
    } else if (!take_fields(line, text)) {
        return false;
    }
    line.stamp = stamp;
    line.level = level;
    return true;
}

} // namespace

Wrapped unwrap(std::string_view line, unsigned allowed)
{
    using Take = bool (*)(Wrapped&);
    struct Layer {
        unsigned layer;
        Take take;
    };
    constexpr std::array k_layers{Layer{Wrapped::k_pod, take_pod}, Layer{Wrapped::k_service, take_service},
                                  Layer{Wrapped::k_stamp, take_stamp}, Layer{Wrapped::k_syslog, take_syslog}};
    Wrapped found;
    found.text = without_colours(line);
    for (auto const& [layer, take] : k_layers) {
        if ((allowed & layer) != 0 && !parse_prefix(found.text) && take(found)) {
            found.layers |= layer;
        }
    }
    found.text = without_colours(without_notice(found.text));
    return found;
}

std::string_view without_colours(std::string_view line)
{
    constexpr std::string_view k_end = "\033[0m";
    while (line.starts_with("\033[")) {
        line.remove_prefix(std::min(line.find('m'), line.size() - 1) + 1);
    }
    return line.ends_with(k_end) ? line.substr(0, line.size() - k_end.size()) : line;
}

std::string_view without_notice(std::string_view line)
{
    constexpr std::string_view k_notice = "  Starting broker...";
    return line.starts_with(k_notice) ? line.substr(k_notice.size()) : line;
}

std::string full_stamp(std::string_view stamp, Time now)
{
    using namespace std::chrono;
    constexpr std::string_view k_months = "JanFebMarAprMayJunJulAugSepOctNovDec";
    auto const month_at = stamp.size() < 15 ? std::string_view::npos : k_months.find(stamp.substr(0, 3));
    if (month_at == std::string_view::npos || month_at % 3 != 0) {
        return std::string(stamp);
    }
    auto const day = std::string(1, stamp[4] == ' ' ? '0' : stamp[4]) + stamp[5];
    auto const in = [&](int year) {
        return fmt::format("{}-{:02}-{} {}", year, month_at / 3 + 1, day, stamp.substr(7));
    };
    auto const year = static_cast<int>(year_month_day(floor<days>(now)).year());
    LocalZone zone;
    auto const time = parse_stamp(in(year), zone);
    return in(time && *time > now + days(1) ? year - 1 : year);
}

} // namespace rmqha::logs
