#pragma once

#include "health/collect.hpp"

#include <functional>
#include <string>
#include <vector>

namespace rmqha::health {

/// Nodes worth asking for the whole cluster: they answered over HTTP, those that also take AMQP logins first.
std::vector<NodeAnswers const*> speakers_of(std::vector<NodeAnswers> const& nodes);

/// Why there is nobody to ask. What a denied user may not ask any node says as well as another.
management::Problem why_nobody(std::vector<NodeAnswers> const& nodes);

/// Asks for what any node tells of the whole cluster, of those that answered before: one node after the other, until
/// none of the questions is without an answer, or the options' deadline has come. What it is made of must outlive it.
/// Not thread-safe.
class Asker {
public:
    Asker(Answers const& answers, CollectOptions const& options, http::Transport& transport, base::Stop const& stop);

    /// Results in the order of the paths; what has no answer is a Fault. Throws Interrupted.
    std::vector<http::Result> ask(std::vector<std::string> const& paths);
    /// The same for a path per queue: asks for a hundred at a time, and hands each result to `take` with its index.
    void ask_each(std::vector<std::string> const& paths,
                  std::function<void(std::size_t, http::Result const&)> const& take);

    /// Whose tags count: all nodes know the same. Null when no node told.
    management::Whoami const* who() const;
    bool has_tag(char const* tag) const;
    /// Why that is so.
    management::Problem const& nobody() const noexcept { return m_nobody; }

private:
    std::vector<NodeAnswers const*> m_nodes;
    management::Problem m_nobody;
    CollectOptions const& m_options;
    http::Transport& m_transport;
    base::Stop const& m_stop;
};

/// Fills in the members of those of `queues` that are streams without any: lists of RabbitMQ up to 3.10 lack them, and
/// each stream has to be asked for. Of which nobody tells stays as it is. Throws Interrupted.
void add_stream_members(std::vector<management::Queue*> const& queues, Asker& asker);

} // namespace rmqha::health
