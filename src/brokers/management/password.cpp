#include "management/password.hpp"

#include "base/encoding.hpp"

#include <array>
#include <map>

namespace rmqha::management {
namespace {

constexpr std::string_view k_pbkdf2 = "rabbit_password_hashing_pbkdf2_sha256";
constexpr int k_pbkdf2_iterations = 600'000;

constexpr std::array k_guesses{
    "guest",     "admin",    "password",    "rabbitmq",    "rabbit",   "changeme",  "secret",    "test",     "user",
    "123456",    "root",     "bitnami",     "default",     "passw0rd", "pass",      "",          "admin123", "guest123",
    "rabbit123", "test123",  "rabbitmq123", "1234",        "12345",    "12345678",  "123456789", "qwerty",   "letmein",
    "password1", "changeit", "P@ssw0rd",    "password123", "mypass",   "mypassword"};

} // namespace

std::optional<bool> has_password(User const& user, std::string const& password)
{
    static std::map<std::string, base::Hash> const k_kinds{{"rabbit_password_hashing_md5", base::Hash::md5},
                                                           {"rabbit_password_hashing_sha256", base::Hash::sha256},
                                                           {"rabbit_password_hashing_sha512", base::Hash::sha512}};
    auto const kind = k_kinds.find(user.hashing);
    bool const is_pbkdf2 = user.hashing == k_pbkdf2;
    std::size_t const salt_size = is_pbkdf2 ? 16 : 4;
    auto const stored = base::from_base64(user.password_hash);
    if ((kind == k_kinds.end() && !is_pbkdf2) || !stored || stored->size() <= salt_size) {
        return std::nullopt;
    }
    auto const salt = stored->substr(0, salt_size);
    auto const hash = is_pbkdf2 ? base::pbkdf2_sha256(password, salt, k_pbkdf2_iterations)
                                : base::hashed(kind->second, salt + password);
    return hash.empty() ? std::nullopt : std::optional(hash == stored->substr(salt_size));
}

std::optional<bool> has_guessable_password(User const& user)
{
    if (user.hashing == k_pbkdf2) {
        return std::nullopt;
    }
    auto result = has_password(user, user.name);
    if (result && !*result) {
        result = has_password(user, user.name + "123");
    }
    for (auto const* const guess : k_guesses) {
        if (result && !*result) {
            result = has_password(user, guess);
        }
    }
    return result;
}

} // namespace rmqha::management
