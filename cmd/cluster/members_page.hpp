#pragma once

#include "cmd/cluster/script.hpp"
#include "cmd/page/comparison.hpp"

#include "base/advice.hpp"
#include "membership/procedure.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

namespace rmqha::cmd {

/// What a change of the cluster's members has done, or would do.
struct MembersReport {
    struct Entry {
        procedure::Step step;
        std::vector<std::string> commands; ///< as a person would type them
    };
    /// Quorum queues that want a member on the new node.
    struct Replicas {
        std::size_t wanted = 0;
        std::size_t failed = 0;
    };
    std::string node;
    bool member = false; ///< in the end; in a dry run: then
    base::Advice end;    ///< what is so when all went well: "is a member of the cluster of rabbit@a"
    bool dry_run = false;
    std::vector<Entry> entries{};
    std::optional<Replicas> replicas{}; ///< nothing: not asked about
    std::optional<procedure::Stuck> stuck{};
    std::vector<std::string> remedy{}; ///< the command lines that its remedy ends with
    bool is_complete = true;           ///< false: a dry run cannot foresee all steps
    std::optional<recover::Comparison> comparison{};
};

/// The outcome, with its commands as this runner would have them typed.
MembersReport members_report(procedure::Outcome const& outcome, runner::Runner const& runner);

/// The steps that a dry run ended with.
Script script_of(procedure::Outcome const& outcome, runner::Runner const& runner, std::string const& what);

base::Advice members_page(MembersReport const& report);
nlohmann::ordered_json members_json(MembersReport const& report);

class Context;
/// Writes it in the context's format.
void answer(Context& context, MembersReport const& report);
/// The same when it is about a whole cluster, which `node` then names; JSON has "cluster" and "done".
void answer_for_cluster(Context& context, MembersReport const& report);

} // namespace rmqha::cmd
