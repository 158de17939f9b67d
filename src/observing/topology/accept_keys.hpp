#pragma once

#include <array>
#include <string_view>

namespace rmqha::topology {

/// The keys of --accept, besides those named after a policy key, an argument, a type or a plugin. rmqha(1) explains
/// each, and tests/structure/contract compares the two lists.
inline constexpr auto k_accept_keys = std::to_array<std::string_view>({"alternate-exchange",
                                                                       "amqp-1.0",
                                                                       "application",
                                                                       "auto-delete",
                                                                       "binding",
                                                                       "binding-arguments",
                                                                       "companion",
                                                                       "consumers",
                                                                       "damaged",
                                                                       "dead-letters",
                                                                       "declare",
                                                                       "default-exchange",
                                                                       "delay-queue",
                                                                       "delayed-retry",
                                                                       "durable",
                                                                       "exchange",
                                                                       "exchange-type",
                                                                       "excluded",
                                                                       "exclusive-consumer",
                                                                       "exclusive-queues",
                                                                       "federation",
                                                                       "global-prefetch",
                                                                       "interrupted",
                                                                       "links",
                                                                       "lost-data",
                                                                       "max-priority",
                                                                       "message-size",
                                                                       "name",
                                                                       "plugin-queue",
                                                                       "policy",
                                                                       "prefetch",
                                                                       "priority",
                                                                       "replace",
                                                                       "route",
                                                                       "routing-key",
                                                                       "same-queue",
                                                                       "shovel",
                                                                       "single-active-consumer",
                                                                       "spare-queue",
                                                                       "standby-in-use",
                                                                       "stream",
                                                                       "temporary",
                                                                       "transient",
                                                                       "transient-messages",
                                                                       "unchecked-queues",
                                                                       "unconfirmed-messages",
                                                                       "unfenced-clients",
                                                                       "unknown-target",
                                                                       "unreadable-messages",
                                                                       "unroutable-messages",
                                                                       "unsaved-messages",
                                                                       "unsynchronised-mirrors",
                                                                       "user-id"});

} // namespace rmqha::topology
