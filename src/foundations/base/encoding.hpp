#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace rmqha::base {

/// Base64 of RFC 4648, padded, without line breaks.
std::string to_base64(std::string_view bytes);
/// Nothing when the text is not exactly that.
std::optional<std::string> from_base64(std::string_view text);

/// `text` as a part of a URI: everything but letters, digits and -._~ becomes %XX.
std::string percent_encoded(std::string_view text);
/// Nothing when a % is not followed by two hexadecimal digits.
std::optional<std::string> percent_decoded(std::string_view text);

enum class Hash { md5, sha256, sha512 };
/// The digest's bytes.
std::string hashed(Hash hash, std::string_view bytes);
/// The 32 bytes of PBKDF2 with HMAC-SHA-256; empty if the system forbids it.
std::string pbkdf2_sha256(std::string_view password, std::string_view salt, int iterations);

} // namespace rmqha::base
