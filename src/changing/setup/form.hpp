#pragma once

#include "setup/object.hpp"

#include <span>
#include <string_view>

namespace rmqha::setup {

enum class Type {
    text,
    texts,     ///< a list of words, in no order
    truth,     ///< true or false
    limits,    ///< whole numbers by name; one below 0 is none
    arguments, ///< values by name
    any,
};

/// A member of an entry.
struct Member {
    std::string_view name;
    Type type = Type::text;
    std::string_view help;
    std::string_view standard{}; ///< JSON text that counts when it is left out; empty: it is required, or left as it is
    bool identifies = false;
    std::string_view words{}; ///< of a text that is one of a few: "a|b"
};

/// How entries of one kind are written: as in RabbitMQ's definitions, less what has a usual value.
struct Form {
    Kind kind;
    std::string_view list;  ///< "queues"
    std::string_view word;  ///< "queue"
    std::string_view vhost; ///< the member that names the vhost; empty: it has none
    std::span<Member const> members;
};

/// In the order of Kind.
std::span<Form const> forms();
Form const& form_of(Kind kind);

} // namespace rmqha::setup
