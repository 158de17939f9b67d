#include "setup/form.hpp"

#include <array>

namespace rmqha::setup {
namespace {

constexpr std::array k_vhost_members{
    Member{"description", Type::text, "what it is for"},
    Member{"tags", Type::texts, "words to find it by"},
    Member{"default_queue_type", Type::text, "type of queues declared without one (RabbitMQ 3.11 and later)", "", false,
           "classic|quorum|stream"},
    Member{"limits", Type::limits, "max-connections and max-queues"},
    Member{"protected_from_deletion", Type::truth, "the broker refuses to delete it (RabbitMQ 4.0.6 and later)"},
};
constexpr std::array k_user_members{
    Member{"name", Type::text, "name to log in with", "", true},
    Member{"tags", Type::texts, "administrator, monitoring, policymaker or management"},
    Member{"limits", Type::limits, "max-connections and max-channels (RabbitMQ 3.9 and later)"},
    Member{"password_file", Type::text, "file whose first line is the password; relative to this file"},
    Member{"password_command", Type::text, "command that prints the password"},
    Member{"password_variable", Type::text, "environment variable that holds the password"},
    Member{"plain_text_password", Type::text, "the password itself; others can read it here"},
    Member{"password_hash", Type::text, "hash of the password, as RabbitMQ exports it"},
    Member{"hashing_algorithm", Type::text, "how the hash was made", "", false,
           "rabbit_password_hashing_sha256|rabbit_password_hashing_sha512|rabbit_password_hashing_md5|"
           "rabbit_password_hashing_pbkdf2_sha256"},
};
constexpr std::array k_permission_members{
    Member{"user", Type::text, "whose permissions these are", "", true},
    Member{"configure", Type::text, "pattern of the names that it may declare and delete", "\"\""},
    Member{"write", Type::text, "pattern of the names that it may publish to", "\"\""},
    Member{"read", Type::text, "pattern of the names that it may consume from", "\"\""},
};
constexpr std::array k_topic_permission_members{
    Member{"user", Type::text, "whose permissions these are", "", true},
    Member{"exchange", Type::text, "topic exchange that they are for", "", true},
    Member{"write", Type::text, "pattern of the routing keys that it may publish with", "\"\""},
    Member{"read", Type::text, "pattern of the routing keys that it may bind with", "\"\""},
};
constexpr std::array k_parameter_members{
    Member{"component", Type::text, "shovel, federation-upstream, federation-upstream-set, ...", "", true},
    Member{"name", Type::text, "name of the parameter", "", true},
    Member{"value", Type::any, "its settings"},
};
constexpr std::array k_global_parameter_members{
    Member{"name", Type::text, "name of the parameter", "", true},
    Member{"value", Type::any, "its settings"},
};
constexpr std::array k_exchange_members{
    Member{"name", Type::text, "name of the exchange", "", true},
    Member{"type", Type::text, "direct, fanout, topic, headers, or a plugin's", "\"direct\""},
    Member{"durable", Type::truth, "survives a restart of the cluster", "true"},
    Member{"auto_delete", Type::truth, "deleted with its last binding", "false"},
    Member{"internal", Type::truth, "only other exchanges can publish to it", "false"},
    Member{"arguments", Type::arguments, "such as alternate-exchange", "{}"},
};
constexpr std::array k_queue_members{
    Member{"name", Type::text, "name of the queue", "", true},
    Member{"type", Type::text, "classic, quorum or stream; a new queue is a quorum queue if it can be"},
    Member{"durable", Type::truth, "survives a restart of the cluster", "true"},
    Member{"auto_delete", Type::truth, "deleted with its last consumer", "false"},
    Member{"arguments", Type::arguments, "such as x-delivery-limit", "{}"},
};
constexpr std::array k_binding_members{
    Member{"source", Type::text, "exchange that the messages come from", "", true},
    Member{"destination_type", Type::text, "type of the destination", "\"queue\"", true, "queue|exchange"},
    Member{"destination", Type::text, "name of the queue or exchange that they go to", "", true},
    Member{"routing_key", Type::text, "routing key or pattern", "\"\"", true},
    Member{"arguments", Type::arguments, "such as the headers of a headers exchange", "{}", true},
    Member{"properties_key", Type::text, "written by export where JSON cannot show the types of the arguments"},
};

constexpr std::array k_forms{
    Form{Kind::vhost, "vhosts", "vhost", "name", k_vhost_members},
    Form{Kind::user, "users", "user", "", k_user_members},
    Form{Kind::permission, "permissions", "permission", "vhost", k_permission_members},
    Form{Kind::parameter, "parameters", "parameter", "vhost", k_parameter_members},
    Form{Kind::global_parameter, "global_parameters", "global parameter", "", k_global_parameter_members},
    Form{Kind::exchange, "exchanges", "exchange", "vhost", k_exchange_members},
    Form{Kind::topic_permission, "topic_permissions", "topic permission", "vhost", k_topic_permission_members},
    Form{Kind::queue, "queues", "queue", "vhost", k_queue_members},
    Form{Kind::binding, "bindings", "binding", "vhost", k_binding_members},
};

} // namespace

std::span<Form const> forms()
{
    return k_forms;
}

Form const& form_of(Kind kind)
{
    return k_forms.at(static_cast<std::size_t>(kind));
}

} // namespace rmqha::setup
