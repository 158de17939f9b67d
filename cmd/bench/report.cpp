#include "cmd/bench/commands.hpp"
#include "cmd/bench/html.hpp"
#include "cmd/cli/options.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "bench/result_json.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;

struct ReportOptions {
    std::vector<std::string> files;
    std::string output;
};

std::vector<bench::Candidate> candidates_in(std::vector<std::string> const& files)
{
    std::vector<bench::Candidate> all;
    for (auto const& file : files) {
        auto const text = base::read_file(file, ExitCode::data);
        if (!text) {
            throw Error(ExitCode::data, fmt::format("no such file \"{}\"", file));
        }
        for (auto& candidate : bench::read_results(*text, file)) {
            all.push_back(std::move(candidate));
        }
    }
    return all;
}

ExitCode report(Context& context, ReportOptions const& options)
{
    auto& console = context.console;
    if (options.output.empty() && console.answers_to_terminal()) {
        throw Error(ExitCode::usage, "cannot show an HTML page on a terminal",
                    "Write it to a file: " + base::command("rmqha bench report --output report.html FILE"));
    }
    auto const page = bench_html(candidates_in(options.files));
    if (options.output.empty()) {
        console.answer(page);
    } else if (context.dry_run()) {
        console.note("would write " + options.output);
    } else {
        base::write_file(options.output, page, 0644);
        console.note("wrote " + options.output);
    }
    return ExitCode::ok;
}

} // namespace

void add_bench_report(Command bench)
{
    auto const options = std::make_shared<ReportOptions>();
    auto const command = bench.add_command("report", "Create an HTML report with charts from benchmark results");
    command
        .add_text("files", options->files, "FILE",
                  "result of rmqha bench run --format json, or bench compare; several are compared")
        .required();
    command.add_text("-o,--output", options->output, "FILE", "file to write (default: standard output)");
    command.set_examples({{"rmqha bench report -o run.html run.json", "report on one run"},
                          {"rmqha bench report before.json after.json >both.html", "compare two runs"}});
    command.set_action({Need::nothing, Effect::writes_files, Scope::local}, report, options);
}

} // namespace rmqha::cmd
