#pragma once

#include <string>
#include <vector>

namespace rmqha::health {

struct Finding;

/// Findings that the operator knows of, and does not want reported.
struct Silence {
    std::string code;
    std::string object; ///< a name, or a pattern with "*"; empty: any
};

/// Reads texts of the form CODE[,CODE...][:OBJECT]. Throws Error(usage) for a code that no check has.
std::vector<Silence> parse_silences(std::vector<std::string> const& texts);

/// Removes the warnings and critical findings that match, and returns how many. What is not known stays. Pure.
std::size_t silence(std::vector<Finding>& findings, std::vector<Silence> const& silences);

} // namespace rmqha::health
