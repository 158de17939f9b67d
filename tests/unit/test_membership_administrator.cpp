#include "membership/first_administrator.hpp"
#include "support/catch.hpp"

using namespace rmqha;

TEST_CASE("the first administrator is only created while guest is the only other one", "[members]")
{
    membership::UserTags users{{"guest", {"administrator"}}, {"app", {}}};
    CHECK(membership::lacks_administrator(users, "admin"));
    users["admin"] = {"administrator"}; // by an interrupted run
    CHECK(membership::lacks_administrator(users, "admin"));
    CHECK_FALSE(membership::lacks_administrator(users, "other"));
    users.erase("guest");
    CHECK_FALSE(membership::lacks_administrator(users, "admin"));
}

TEST_CASE("an existing user becomes the administrator only with its password, and without other tags", "[members]")
{
    auto const verbs = [](membership::UserTags const& users) {
        std::string text;
        for (auto const& command :
             membership::administrator_commands(users, {.user = "admin", .password = "pw"}, "a")) {
            auto const& argv = std::get<std::vector<std::string>>(command.what);
            CHECK_THAT(argv, !Catch::VectorContains(std::string("pw")));
            text += argv.at(argv.front() == "env" ? 3 : 1) + " " + command.input;
        }
        return text;
    };
    CHECK(verbs({}) == "add_user pw\nset_user_tags ");
    CHECK(verbs({{"admin", {}}}) == "authenticate_user pw\nset_user_tags ");
    CHECK(verbs({{"admin", {"administrator"}}}) == "authenticate_user pw\n");
    CHECK_THROWS_WITH(verbs({{"admin", {"monitoring"}}}), Catch::Contains("does not have the tag"));
}
