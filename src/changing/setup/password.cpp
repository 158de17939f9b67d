#include "setup/password.hpp"

#include "base/encoding.hpp"
#include "base/random.hpp"
#include "management/password.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::setup {

std::string password_hash(std::string_view salt, std::string_view password)
{
    std::string const salted = std::string(salt) + std::string(password);
    return base::to_base64(std::string(salt) + base::hashed(base::Hash::sha256, salted));
}

std::string random_salt()
{
    constexpr int k_letters = 20;
    return base::hashed(base::Hash::sha256, base::random_word(k_letters)).substr(0, 4);
}

void settle_passwords(std::vector<Object>& wanted, std::vector<Object> const& actual,
                      std::function<std::string()> const& salt)
{
    for (auto& user : wanted) {
        if (user.fields.contains("plain_text_password")) {
            user.new_password = text_of(user, "plain_text_password");
            user.fields.erase("plain_text_password");
        } else if (user.new_password.empty()) {
            continue;
        }
        management::User stored;
        if (auto const* const there = find_object(actual, user.id)) {
            stored.password_hash = text_of(*there, "password_hash");
            stored.hashing = text_of(*there, "hashing_algorithm");
        }
        bool const same = management::has_password(stored, user.new_password) == true;
        user.fields["password_hash"] =
            canonical(same ? stored.password_hash : password_hash(salt(), user.new_password));
        user.fields["hashing_algorithm"] =
            canonical(stored.hashing.empty() ? "rabbit_password_hashing_sha256" : stored.hashing);
        if (same) {
            user.new_password.clear();
        }
    }
}

} // namespace rmqha::setup
