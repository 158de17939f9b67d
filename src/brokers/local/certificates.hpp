#pragma once

#include "base/process.hpp"

#include <string>
#include <vector>

namespace rmqha::local {

/// A certificate and its key, as PEM files.
struct CertificateFiles {
    std::string certificate;
    std::string key;
};

struct CertificateWanted {
    std::string name;                 ///< its common name
    std::vector<std::string> hosts{}; ///< names and addresses it is for
    bool client = false;              ///< of a client, who logs in with it
    CertificateFiles authority;       ///< that signs it
    CertificateFiles files;           ///< that are made
    std::string folder;               ///< where all these paths begin
    int days = 3650;                  ///< that it is valid
};

// The openssl commands that make them. Pure.
base::Command authority_command(std::string const& name, CertificateFiles const& files, std::string const& folder);
base::Command certificate_command(CertificateWanted const& wanted);

/// Runs such a command. Throws Error(unavailable) with what openssl said, and as base::run() does.
void make_certificate(base::Command const& command, base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::local
