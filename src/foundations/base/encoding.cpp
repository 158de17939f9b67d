#include "base/encoding.hpp"

#include <fmt/format.h>
#include <openssl/evp.h>

#include <charconv>

namespace rmqha::base {

namespace {

constexpr std::size_t k_step = 3U << 20U; ///< a multiple of 3 that an int holds: what OpenSSL counts with

unsigned char const* bytes_of(std::string_view text)
{
    return reinterpret_cast<unsigned char const*>(text.data());
}

} // namespace

std::string to_base64(std::string_view bytes)
{
    std::string text((bytes.size() + 2) / 3 * 4 + 1, '\0'); // OpenSSL ends what it writes with a NUL
    std::size_t written = 0;
    for (std::size_t begin = 0; begin < bytes.size(); begin += k_step) {
        auto const part = bytes.substr(begin, k_step);
        written += static_cast<std::size_t>(EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data() + written),
                                                            bytes_of(part), static_cast<int>(part.size())));
    }
    text.resize(written);
    return text;
}

std::optional<std::string> from_base64(std::string_view text)
{
    // OpenSSL passes over blanks at both ends, and takes padding for zeros.
    if (text.size() % 4 != 0 || text.find_first_of(" \t\r\n\v\f-") != std::string_view::npos) {
        return std::nullopt;
    }
    std::size_t const padding = text.empty() ? 0 : text.size() - 1 - text.find_last_not_of('=');
    if (padding > 2 || text.substr(0, text.size() - padding).find('=') != std::string_view::npos) {
        return std::nullopt;
    }
    constexpr std::size_t k_text_step = k_step / 3 * 4;
    std::string bytes(text.size() / 4 * 3, '\0');
    std::size_t written = 0;
    for (std::size_t begin = 0; begin < text.size(); begin += k_text_step) {
        auto const part = text.substr(begin, k_text_step);
        auto const got = EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data() + written), bytes_of(part),
                                         static_cast<int>(part.size()));
        if (got < 0) {
            return std::nullopt;
        }
        written += static_cast<std::size_t>(got);
    }
    bytes.resize(bytes.size() - padding);
    return to_base64(bytes) == text ? std::optional(bytes) : std::nullopt; // bits beyond the last byte must be zero
}

std::string percent_encoded(std::string_view text)
{
    std::string encoded;
    for (char const c : text) {
        auto const octet = static_cast<unsigned char>(c);
        if (std::isalnum(octet) != 0 || std::string_view("-._~").find(c) != std::string_view::npos) {
            encoded += c;
        } else {
            encoded += fmt::format("%{:02X}", static_cast<unsigned>(octet));
        }
    }
    return encoded;
}

std::optional<std::string> percent_decoded(std::string_view text)
{
    std::string clear;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] != '%') {
            clear += text[i];
            continue;
        }
        unsigned value = 0;
        auto const* const from = text.data() + i + 1;
        if (i + 2 >= text.size() || std::from_chars(from, from + 2, value, 16).ptr != from + 2) {
            return std::nullopt;
        }
        clear += static_cast<char>(value);
        i += 2;
    }
    return clear;
}

std::string hashed(Hash hash, std::string_view bytes)
{
    auto const* const how = hash == Hash::md5 ? EVP_md5() : hash == Hash::sha256 ? EVP_sha256() : EVP_sha512();
    std::string digest(EVP_MAX_MD_SIZE, '\0');
    unsigned length = 0;
    if (EVP_Digest(bytes.data(), bytes.size(), reinterpret_cast<unsigned char*>(digest.data()), &length, how,
                   nullptr) != 1) {
        length = 0; // MD5 where the system forbids it
    }
    digest.resize(length);
    return digest;
}

std::string pbkdf2_sha256(std::string_view password, std::string_view salt, int iterations)
{
    constexpr int k_length = 32;
    std::string key(k_length, '\0');
    auto const is_made =
        PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()),
                          reinterpret_cast<unsigned char const*>(salt.data()), static_cast<int>(salt.size()),
                          iterations, EVP_sha256(), k_length, reinterpret_cast<unsigned char*>(key.data()));
    return is_made == 1 ? key : "";
}

} // namespace rmqha::base
