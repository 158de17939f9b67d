#include "cmd/bench/commands.hpp"
#include "cmd/bench/compare_page.hpp"
#include "cmd/bench/existing_queues.hpp"
#include "cmd/bench/html.hpp"
#include "cmd/bench/load.hpp"
#include "cmd/cli/differences.hpp"
#include "cmd/cli/options.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/spelling.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "bench/result_json.hpp"
#include "config/configuration.hpp"
#include "config/credentials.hpp"
#include "session/other_cluster.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <map>

namespace rmqha::cmd {

using base::Error;
using base::ExitCode;

namespace {

constexpr std::int64_t k_widest_window = 1'000'000;

struct CompareOptions {
    BenchLoadOptions load;
    std::vector<std::string> queue_types;
    std::vector<std::string> windows;
    std::vector<std::string> contexts;
    std::size_t rounds = 3;
    std::string report;
};

/// One of those compared.
struct Variant {
    std::string name;
    BenchLoadOptions load;
    std::string context; ///< empty: the one in force
};

/// Each variant once for every value, which `set` puts in and names; the variants themselves when there are no values.
template <typename Set>
std::vector<Variant> varied(std::vector<Variant> const& variants, std::vector<std::string> const& values,
                            Set const& set)
{
    std::vector<Variant> all;
    for (auto const& variant : variants) {
        for (auto const& value : values) {
            auto& next = all.emplace_back(variant);
            next.name += (next.name.empty() ? "" : ", ") + set(next, value);
        }
    }
    return values.empty() ? variants : all;
}

std::string set_queue_type(Variant& variant, std::string const& value)
{
    std::vector<std::string> words;
    for (auto const type : {workload::QueueType::quorum, workload::QueueType::classic, workload::QueueType::mirrored,
                            workload::QueueType::stream}) {
        words.emplace_back(to_string(type));
        if (value == words.back()) {
            variant.load.queue.type = type;
            return value;
        }
    }
    throw Error(ExitCode::usage, fmt::format("--queue-types: no such type \"{}\"", value),
                fmt::format("Types: {}.{}", fmt::join(words, ", "), base::did_you_mean(value, words)));
}

std::string set_window(Variant& variant, std::string const& value)
{
    auto const window = base::parse_integer(value, 0, k_widest_window);
    if (!window) {
        throw Error(ExitCode::usage,
                    fmt::format("--windows: \"{}\" is not a whole number from 0 to {}", value, k_widest_window),
                    "0 publishes without confirms.");
    }
    variant.load.no_confirm = *window == 0;
    variant.load.window = static_cast<std::size_t>(*window);
    return *window == 0 ? "no confirms" : "window " + value;
}

std::string set_context(Variant& variant, std::string const& value)
{
    variant.context = value;
    return value;
}

std::vector<Variant> variants_of(CompareOptions const& options)
{
    bool const given = !options.queue_types.empty() || !options.windows.empty() || !options.contexts.empty();
    if (options.load.queue.names && (!given || !options.queue_types.empty())) {
        throw Error(ExitCode::usage, "--queue: an existing queue has a fixed type",
                    "Omit it to compare types, or compare --windows or --contexts.");
    }
    auto const types = given ? options.queue_types : std::vector<std::string>{"quorum", "classic", "stream"};
    std::vector<Variant> variants{{.name = "", .load = options.load, .context = ""}};
    variants = varied(variants, options.contexts, set_context);
    variants = varied(variants, types, set_queue_type);
    variants = varied(variants, options.windows, set_window);
    if (variants.size() < 2) {
        throw Error(ExitCode::usage, "nothing to compare",
                    "Give at least two values in one option: --queue-types quorum,classic, --windows 100,1000 or "
                    "--contexts old,new.");
    }
    for (auto const& variant : variants) {
        check(variant.load);
    }
    return variants;
}

/// The clusters of the configuration file that are compared, by name.
using Clusters = std::map<std::string, session::OtherCluster>;

workload::Target target_of(Context& context, Clusters& clusters, std::string const& name)
{
    if (name.empty()) {
        return workload::target_of(context);
    }
    auto& cluster = clusters.at(name);
    return {cluster.settings(), cluster.credentials(), context.console,
            context.clock,      context.stop,          context.deadline(base::milliseconds::max()),
            cluster.flags()};
}

/// Puts the rounds into the candidates as they become whole; a stop ends it. Throws what a load does.
void run_rounds(Context& context, CompareOptions const& options, std::vector<Variant> const& variants,
                std::vector<bench::Candidate>& candidates)
{
    Clusters clusters; // passwords are asked for before anything begins
    for (auto const& name : options.contexts) {
        clusters.try_emplace(name, context, name);
    }
    std::map<std::string, bool> takes_foreign; // by context
    for (std::size_t round = 0; round < options.rounds; ++round) {
        for (auto const i : bench::order_in(round, variants.size())) {
            context.console.note(fmt::format("round {} of {}: {}", round + 1, options.rounds, variants[i].name));
            auto const& name = variants[i].context;
            auto load = variants[i].load;
            load.takes_foreign = takes_foreign[name];
            agree_on_existing_queues(context, target_of(context, clusters, name), load);
            takes_foreign[name] = load.takes_foreign;
            auto result = run_load(context, target_of(context, clusters, name), load);
            context.stop.throw_if_requested(); // it was cut short
            require_complete(context.console, result);
            result.name = variants[i].name;
            candidates[i].rounds.push_back(std::move(result));
        }
    }
}

ExitCode compare(Context& context, CompareOptions const& options)
{
    auto const variants = variants_of(options);
    if (!options.report.empty()) {
        base::require_writable(options.report);
    }
    auto& console = context.console;
    std::vector<bench::Candidate> candidates;
    for (auto const& variant : variants) {
        candidates.push_back({.name = variant.name, .rounds = {}});
    }
    std::exception_ptr failure; // what was measured before it is told all the same
    try {
        run_rounds(context, options, variants, candidates);
    } catch (...) {
        console.clear_progress();
        failure = std::current_exception();
        std::erase_if(candidates, [](auto const& candidate) { return candidate.rounds.empty(); });
    }
    if (!candidates.empty()) {
        answer(context, bench_compare_page(candidates, console.layout()),
               with_changed(context, bench::comparison_json(candidates), true));
        if (!options.report.empty()) {
            base::write_file(options.report, bench_html(candidates), 0644);
        }
    }
    if (failure) {
        std::rethrow_exception(failure);
    }
    return ExitCode::ok;
}

} // namespace

void add_bench_compare(Command bench)
{
    auto const options = std::make_shared<CompareOptions>();
    auto const command =
        bench.add_command("compare", "Compare queue types, confirm windows or clusters under the same load");
    command
        .add_text("-t,--queue-types", options->queue_types, "TYPE",
                  "queue types, separated by commas: quorum, classic, mirrored, stream (default, if nothing else is "
                  "compared: quorum,classic,stream)")
        .delimiter(',');
    command
        .add_text("-w,--windows", options->windows, "N",
                  "confirm windows: unconfirmed messages in flight per producer; 0 for no confirms")
        .delimiter(',');
    command.add_text("--contexts", options->contexts, "CONTEXT", "contexts of the clusters to compare").delimiter(',');
    command.add_number("--rounds", options->rounds, {.low = 1, .high = 1000},
                       "runs of each candidate; the starting order rotates (default 3)");
    command.add_text("--report", options->report, "FILE", "write a report with charts to this HTML file");
    add_bench_load(command, options->load);
    add_accept(command, {k_foreign_messages_key}, "let the load discard the messages of other publishers in --queue");
    command.set_examples(
        {{"rmqha bench compare", "compare quorum queues, classic queues and streams"},
         {"rmqha bench compare -t quorum -w 1,100,1000 --rate 2000", "show how the confirm window affects latency"},
         {"rmqha bench compare --contexts old,new --report clusters.html", "compare two clusters"}});
    auto const contexts = command.option("--contexts").changes_context();
    command.set_spares_own_context(with({contexts}));
    for (auto const* const name : {"--node", "--uri"}) {
        command.option(name).unused_if(with({contexts}), "--contexts names the clusters").safeguard();
    }
    command.set_action({needs::k_load, Effect::changes_at_once, Scope::vhost}, compare, options);
}

} // namespace rmqha::cmd
