#include "local/certificates.hpp"

#include "base/address.hpp"
#include "base/error.hpp"
#include "local/boot.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace rmqha::local {
namespace {

struct Request {
    std::string name;
    CertificateFiles files;
    std::string folder;
    int days;
    std::vector<std::string> more;
};

base::Command request_command(Request const& request)
{
    constexpr std::size_t k_longest_common_name = 64; // RFC 5280; clients go by the alternative names
    auto const name = request.name.substr(0, k_longest_common_name);
    // Without a configuration file: the system's would add extensions of its own.
    base::Command command{.argv = {"openssl", "req", "-config", "/dev/null", "-x509", "-newkey", "ec", "-pkeyopt",
                                   "ec_paramgen_curve:P-256", "-nodes", "-days", std::to_string(request.days), "-subj",
                                   "/CN=" + name, "-keyout", request.files.key, "-out", request.files.certificate},
                          .environment = {},
                          .input = {},
                          .folder = request.folder};
    command.argv.insert(command.argv.end(), request.more.begin(), request.more.end());
    return command;
}

/// "DNS:rabbit1", "IP:10.0.0.1"
std::string alternative_name(std::string const& host)
{
    return (base::ip_version(host) != 0 ? "IP:" : "DNS:") + host;
}

} // namespace

base::Command authority_command(std::string const& name, CertificateFiles const& files, std::string const& folder)
{
    constexpr int k_ten_years = 3650;
    return request_command(
        {.name = name,
         .files = files,
         .folder = folder,
         .days = k_ten_years,
         .more = {"-addext", "basicConstraints=critical,CA:TRUE", "-addext", "keyUsage=critical,keyCertSign,cRLSign"}});
}

base::Command certificate_command(CertificateWanted const& wanted)
{
    std::vector<std::string> more{"-CA",     wanted.authority.certificate,        "-CAkey", wanted.authority.key,
                                  "-addext", "basicConstraints=critical,CA:FALSE"};
    if (!wanted.hosts.empty()) {
        std::vector<std::string> names;
        names.reserve(wanted.hosts.size());
        for (auto const& host : wanted.hosts) {
            names.push_back(alternative_name(host));
        }
        more.insert(more.end(), {"-addext", fmt::format("subjectAltName={}", fmt::join(names, ","))});
    }
    if (wanted.client) {
        more.insert(more.end(), {"-addext", "extendedKeyUsage=clientAuth"});
    }
    return request_command(
        {.name = wanted.name, .files = wanted.files, .folder = wanted.folder, .days = wanted.days, .more = more});
}

void make_certificate(base::Command const& command, base::TimePoint deadline, base::Stop const& stop)
{
    base::Finished finished;
    try {
        finished = base::run(command, deadline, stop);
    } catch (base::Error const& error) {
        throw base::Error(error.code(), fmt::format("cannot make certificates: {}", error.what()),
                          "Check that the openssl command is installed (apt-get install openssl).");
    }
    if (finished.status != 0) {
        auto const said = last_lines(finished.errors, 1);
        throw base::Error(base::ExitCode::unavailable,
                          fmt::format("cannot make certificates: openssl ended with status {}{}", finished.status,
                                      said.empty() ? "" : ": " + said.front()),
                          "OpenSSL 3.0 or later is needed.");
    }
}

} // namespace rmqha::local
