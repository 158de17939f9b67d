#include "migration/in_place.hpp"

#include "base/error.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace rmqha::migration {

namespace {

enum class Handover { pending, done, target_full, source_in_use };

/// A queue on its way through a batch.
struct Job {
    Replacement& result;
    std::string aside = spare_name(result.queue);
    bool is_finished = false;
    bool has_new_spare = false;
    /// Those of the queue that takes its place; nothing if it has the right type.
    std::optional<topology::Arguments> arguments{};
    bool refills_first = false; ///< in a rollback: the spare queue is bound, and has the newer messages
    /// What the spare queue holds unless somebody publishes.
    std::optional<std::uint64_t> backlog{};
    bool is_idle = false;
    Handover handover = Handover::pending;
    bool has_consumers = false;
    std::optional<Handover> given_up{}; ///< why it stays as it is

    std::string const& queue() const { return result.queue; }
    void fail(base::Error const& error)
    {
        result.failure = error;
        is_finished = true;
    }
};

/// While `from` still takes what is published, so that the order is kept: a length limit drops by it. Returns the first
/// pass, and whether any has found the target full.
Pass move_backlog(VhostClient& vhost, std::string const& from, std::string const& to, Expect expect)
{
    constexpr int k_most_passes = 5;
    constexpr std::uint64_t k_few = 100;
    auto const first = vhost.move(from, to, expect);
    auto last = first;
    for (int passes = 1; passes < k_most_passes && !last.target_full && last.moved >= k_few; ++passes) {
        last = vhost.move(from, to, Expect::nothing);
    }
    return {.moved = first.moved, .target_full = last.target_full};
}

/// Never a moment without a route: a message in between may arrive twice.
void hand_bindings_over(VhostClient& vhost, std::string const& from, std::string const& to)
{
    auto const bindings = vhost.bindings(from);
    if (bindings.empty()) {
        return;
    }
    auto copies = bindings;
    for (auto& binding : copies) {
        binding.destination.name = to;
    }
    vhost.bind(copies);
    vhost.unbind(bindings);
}

base::Error not_emptied(std::string const& queue, Handover reason, std::string const& state)
{
    if (reason == Handover::target_full) {
        return {base::ExitCode::unavailable, fmt::format("queue \"{}\" is full", spare_name(queue)),
                fmt::format("{} A policy limits the spare queue: run the same command again when the queue is shorter.",
                            state)};
    }
    return {base::ExitCode::unavailable, fmt::format("queue \"{}\" still receives messages, or has consumers", queue),
            base::advice("{} Stop its consumers, and the publishers that use the default exchange: `{}` shows them. "
                         "Then run the same command again.",
                         state, base::command("rmqha queue why"))};
}

class BatchRun {
public:
    BatchRun(VhostClient& vhost, Batch& batch, Note const& note)
        : m_vhost(vhost), m_note(note), m_binds_in_order(batch.binds_in_order), m_room(batch.room)
    {
        for (auto& one : batch.queues) {
            m_jobs.push_back({.result = one});
        }
    }

    void replace()
    {
        begin([this](Job& job) { begin_replacing(job); });
        leave_queues();
        each(is_stuck, [this](Job& job) {
            m_note(fmt::format("{}: cannot be emptied; moving messages back", job.queue()));
            job.given_up = job.handover;
        });
        leave_spares("is a quorum queue now; moving messages back");
    }

    void restore()
    {
        begin([this](Job& job) { begin_restoring(job); });
        leave_queues();
        each(is_stuck, [this](Job& job) {
            hand_bindings_over(m_vhost, job.aside, job.queue());
            job.fail(not_emptied(job.queue(), job.handover,
                                 fmt::format("It is a quorum queue; some messages wait in \"{}\".", job.aside)));
        });
        leave_spares("is a classic queue; moving messages back");
    }

private:
    using Test = std::function<bool(Job const&)>;
    using Step = std::function<void(Job&)>;
    enum class Source { queue, spare };

    static bool is_any(Job const& /*job*/) { return true; }
    static bool is_pending(Job const& job) { return job.handover == Handover::pending; }
    static bool is_stuck(Job const& job) { return job.handover != Handover::done; }

    /// Takes the step for all that pass the test, and have neither failed nor finished.
    void each(Test const& test, Step const& step)
    {
        std::vector<Job*> chosen;
        for (auto& job : m_jobs) {
            if (!job.is_finished && test(job)) {
                chosen.push_back(&job);
            }
        }
        auto const failures = m_vhost.run(chosen.size(), [&](std::size_t index) {
            try {
                step(*chosen[index]);
            } catch (QueueLimitReached const& refusal) { // the broker is well, so the others are still tried
                chosen[index]->result.lacks_room = true;
                chosen[index]->fail(refusal);
            }
        });
        for (std::size_t index = 0; index < chosen.size(); ++index) {
            if (failures[index]) {
                chosen[index]->fail(failures[index].value());
            }
        }
    }

    /// The broker does not report cluster_queue_limit, and lets declarations at the same time exceed it; a queue that
    /// is deleted then cannot be declared again. So the last spare queue is declared alone, and after a refusal the new
    /// ones are deleted, which also gives clients their room back.
    void begin(Step const& step)
    {
        auto const is_last = [this](Job const& job) { return &job == &m_jobs.back(); };
        each(std::not_fn(is_last), step);
        each(is_last, step);
        m_room =
            static_cast<std::size_t>(std::ranges::count_if(m_jobs, [](Job const& job) { return !job.is_finished; }));
        auto const refused = std::ranges::find_if(m_jobs, [](Job const& job) { return job.result.lacks_room; });
        if (refused == m_jobs.end()) {
            return;
        }
        each([](Job const& job) { return job.has_new_spare; },
             [this, since = m_vhost.now(), refusal = refused->result.failure.value()](Job& job) {
                 if (m_vhost.remove_unused(job.aside, since)) {
                     finish(job);
                     job.result.lacks_room = true;
                     job.fail(refusal);
                 }
             });
    }

    void finish(Job& job)
    {
        m_vhost.remove_policy(shield_name(job.queue()));
        job.is_finished = true;
    }

    /// Returns the spare queue.
    topology::Queue provide_spare(Job& job, std::optional<topology::Queue> const& existing)
    {
        if (job.result.spare.shield) {
            m_vhost.set_policy(*job.result.spare.shield);
        }
        if (!existing) {
            try {
                m_vhost.declare(job.aside, job.result.spare.arguments);
            } catch (QueueLimitReached const&) {
                finish(job);
                throw;
            }
            job.has_new_spare = true;
        }
        return existing.value_or(topology::Queue{.name = job.aside, .arguments = job.result.spare.arguments});
    }

    void begin_replacing(Job& job)
    {
        auto const now = m_vhost.find(job.queue());
        auto const existing = m_vhost.find(job.aside);
        if (now && now->type == "classic") {
            job.arguments = successor_arguments(provide_spare(job, existing));
        } else if (existing) {
            auto const arguments = successor_arguments(*existing); // also refuses a queue of somebody else
            if (!now) {
                m_vhost.declare(job.queue(), arguments);
            }
        } else {
            finish(job); // all but this was done
            if (!now) {
                throw base::Error(base::ExitCode::no, fmt::format("queue \"{}\": no such queue", job.queue()),
                                  base::advice("See `{}`.", base::command("rmqha queue list")));
            }
        }
    }

    void begin_restoring(Job& job)
    {
        auto const now = m_vhost.find(job.queue());
        auto const existing = m_vhost.find(job.aside);
        if (!existing && now && now->type == "quorum" && !job.result.spare.arguments.empty()) {
            job.arguments = classic_arguments(provide_spare(job, existing));
        } else if (!existing) {
            finish(job);
            if (now && now->type != "classic") {
                throw nothing_to_restore(job.queue());
            }
        } else if (!now) {
            m_vhost.declare(job.queue(), classic_arguments(*existing));
        } else if (now->type != "classic") {
            job.arguments = classic_arguments(*existing);
            job.refills_first = !m_vhost.bindings(job.aside).empty();
        }
    }

    /// Deletes each queue of the wrong type, and declares the new one at once: publishers may use the default exchange.
    void leave_queues()
    {
        for (auto& job : m_jobs) {
            job.handover = job.arguments ? Handover::pending : Handover::done;
        }
        each(is_pending, [this](Job& job) {
            m_note(fmt::format("{}: moving messages to {}", job.queue(), job.aside));
            if (job.refills_first) { // the queue has the older messages, and they stay in front
                move_backlog(m_vhost, job.aside, job.queue(), Expect::nothing);
            }
            auto const before = m_vhost.usage(job.aside).ready;
            job.backlog = before + begin_handover(job, Source::queue, Expect::nothing);
        });
        complete_handovers(Source::queue, [this](Job& job) { m_vhost.declare(job.queue(), job.arguments.value()); });
    }

    /// Messages get their own exchange back only if that leads to the queue already. But then new ones overtake them,
    /// so the bindings go first only where publishers were seen to be idle.
    void leave_spares(char const* news)
    {
        find_idle_queues();
        each([](Job const& job) { return job.is_idle; },
             [this](Job& job) { hand_bindings_over(m_vhost, job.aside, job.queue()); });
        each(is_any, [&](Job& job) {
            if (!job.given_up) {
                m_note(fmt::format("{}: {}", job.queue(), news));
            }
            job.handover = Handover::pending;
            begin_handover(job, Source::spare, job.backlog > 0U ? Expect::messages : Expect::nothing);
        });
        complete_handovers(Source::spare, [](Job& /*job*/) {});
        each(is_any, [this](Job& job) { conclude(job); });
    }

    void find_idle_queues()
    {
        auto const is_unwatched = [](Job const& job) { return !job.is_finished && !job.backlog; };
        if (std::ranges::any_of(m_jobs, is_unwatched)) {
            each(is_unwatched, [this](Job& job) { job.backlog = m_vhost.usage(job.aside).ready; });
            m_vhost.pause(std::chrono::seconds(2));
        }
        each(is_any, [this](Job& job) { job.is_idle = m_vhost.usage(job.aside).ready <= job.backlog; });
        if (m_binds_in_order &&
            !std::ranges::all_of(m_jobs, [](Job const& job) { return job.is_idle || job.is_finished; })) {
            std::ranges::for_each(m_jobs, [](Job& job) { job.is_idle = false; });
        }
    }

    void conclude(Job& job)
    {
        if (job.handover == Handover::source_in_use) {
            job.fail({base::ExitCode::unavailable, fmt::format("queue \"{}\" is still in use", job.aside),
                      "Nothing is lost. Stop the clients that use it, then run the same command again."});
            return;
        }
        if (job.handover == Handover::done) {
            finish(job);
        } else {
            job.result.progress = Progress::queue_full;
        }
        if (job.given_up) {
            job.fail(not_emptied(job.queue(), *job.given_up,
                                 job.handover == Handover::done
                                     ? "It is a classic queue with all its messages, as before."
                                     : fmt::format("It is a classic queue; some messages wait in \"{}\".", job.aside)));
        }
    }

    static std::pair<std::string, std::string> ends_of(Job const& job, Source source)
    {
        return source == Source::queue ? std::pair(job.queue(), job.aside) : std::pair(job.aside, job.queue());
    }

    /// Gives the other queue the messages and the bindings of the source. Returns the size of the backlog.
    std::uint64_t begin_handover(Job& job, Source source, Expect expect)
    {
        auto const [from, to] = ends_of(job, source);
        auto const backlog = move_backlog(m_vhost, from, to, expect);
        hand_bindings_over(m_vhost, from, to);
        if (backlog.target_full) {
            job.handover = Handover::target_full;
        } else {
            move_rest(job, source, Expect::nothing);
        }
        return backlog.moved;
    }

    void move_rest(Job& job, Source source, Expect expect)
    {
        auto const [from, to] = ends_of(job, source);
        if (m_vhost.move(from, to, expect).target_full) {
            job.handover = Handover::target_full;
        }
        job.has_consumers = source == Source::queue && m_vhost.usage(from).consumers > 0;
    }

    /// Deletes the sources, after one wait for all of them.
    void complete_handovers(Source source, Step const& after_deletion)
    {
        constexpr int k_most_rounds = 5;
        for (int round = 0; round < k_most_rounds; ++round) {
            if (round > 0) {
                each(is_pending, [&](Job& job) { move_rest(job, source, Expect::messages); });
            }
            each(is_pending, [&, since = m_vhost.now()](Job& job) {
                if (!job.has_consumers && m_vhost.remove_unused(ends_of(job, source).first, since)) {
                    after_deletion(job);
                    job.handover = Handover::done;
                }
            });
        }
        each(is_pending, [](Job& job) { job.handover = Handover::source_in_use; });
    }

    VhostClient& m_vhost;
    Note const& m_note;
    bool m_binds_in_order;
    std::size_t& m_room;
    std::vector<Job> m_jobs;
};

} // namespace

std::vector<std::string> begun_queues(topology::Topology const& vhost)
{
    std::set<std::string> names;
    for (auto const& queue : vhost.queues) {
        if (auto original = original_of(queue)) {
            names.insert(std::move(*original));
        }
    }
    auto const prefix = shield_name("");
    for (auto const& policy : vhost.policies) {
        if (policy.name.starts_with(prefix)) {
            names.insert(policy.name.substr(prefix.size()));
        }
    }
    return {names.begin(), names.end()};
}

void replace_queues(VhostClient& vhost, Batch& batch, Note const& note)
{
    BatchRun(vhost, batch, note).replace();
}

void restore_queues(VhostClient& vhost, Batch& batch, Note const& note)
{
    BatchRun(vhost, batch, note).restore();
}

base::Error nothing_to_restore(std::string const& queue)
{
    return {base::ExitCode::no,
            fmt::format("queue \"{}\" is not a classic queue, and no migration of it can be undone", queue)};
}

std::vector<std::string> steps_to_replace(std::string const& queue, Spare const& spare)
{
    auto const aside = spare_name(queue);
    std::vector<std::string> steps{
        fmt::format("declare the quorum queue \"{}\"", aside),
        fmt::format("move all messages to \"{}\"", aside),
        fmt::format(R"(bind it like "{}", remove the bindings of "{}", and move the rest)", queue, queue),
        fmt::format(R"(delete "{}" if it is empty and unused, and declare it as a quorum queue)", queue),
        "move all messages back",
        fmt::format(R"(bind it again, remove the bindings of "{}", move the rest, and delete "{}")", aside, aside)};
    if (spare.shield) {
        steps.insert(steps.begin(), fmt::format(R"(set the policy "{}", which keeps other policies off "{}")",
                                                spare.shield->name, aside));
        steps.push_back(fmt::format("delete the policy \"{}\"", spare.shield->name));
    }
    return steps;
}

} // namespace rmqha::migration
