#include "recover/look.hpp"

#include "base/error.hpp"
#include "base/last_line.hpp"
#include "logs/words.hpp"
#include "recover/given_up.hpp"
#include "recover/look_around.hpp"
#include "recover/node_status.hpp"
#include "runner/startup_output.hpp"
#include "runner/tool.hpp"

#include <fmt/chrono.h>

#include <algorithm>
#include <future>
#include <iterator>
#include <sstream>
#include <utility>

namespace rmqha::recover {
namespace {

using runner::ProcessState;

/// A node that boots says little; one that is refused by its peers adds a kilobyte a second.
constexpr std::uint64_t k_log_size = 1024 * 1024;
constexpr std::uint64_t k_small_file = 64 * 1024;
/// For this long, a unit that is "activating" is believed. A node that cannot notify systemd stays so while it serves.
constexpr auto k_early_boot = std::chrono::seconds(10);

/// Empty if it could not be read.
std::string text_of(runner::FileText const& file)
{
    auto const* const text = std::get_if<std::string>(&file);
    return text == nullptr ? "" : *text;
}

bool is_missing(runner::FileText const& file)
{
    auto const* const error = std::get_if<base::Error>(&file);
    return error != nullptr && error->code() == base::ExitCode::data;
}

/// As the last boot in the log has reported it; empty if none has.
std::string data_directory_in(std::string_view log)
{
    for (std::string_view const label : {" data dir       : ", " database dir   : "}) {
        if (auto const at = log.rfind(label); at != std::string_view::npos) {
            log.remove_prefix(at + label.size());
            return std::string(log.substr(0, log.find_first_of("\n\r\x1B\"\\")));
        }
    }
    return {};
}

class Look {
public:
    Look(runner::Runner& runner, std::string const& node, base::TimePoint deadline, base::Stop const& stop)
        : m_runner(runner), m_deadline(deadline), m_stop(stop)
    {
        m_node.name = node;
        m_node.places.platform = runner.platform(node);
    }

    Node take()
    {
        std::optional<std::chrono::seconds> uptime;
        try {
            m_node.places = m_runner.places(m_node.name, m_deadline, m_stop);
            auto status = m_runner.status(m_node.name, m_deadline, m_stop);
            m_node.process = status.process;
            uptime = status.uptime;
            m_node.supervision = std::move(status.supervision);
            m_node.container = std::move(status.container);
        } catch (base::Error const& error) {
            std::string_view const why = error.what();
            auto const prefix = m_node.name + ": "; // whoever shows the reason names the node
            m_node.unreached = why.substr(why.starts_with(prefix) ? prefix.size() : 0);
            return m_node;
        }
        read_files();
        auto const supervision = m_node.supervision.value_or(runner::Supervision{});
        if (m_node.process == ProcessState::stopped || (supervision.starting && supervision.restarts > 0)) {
            m_node.output = runner::read_startup_output(m_runner, m_node.name, m_node.places, m_deadline, m_stop);
            m_node.last_words = runner::last_words_in(m_node.output);
        }
        if (m_node.process == ProcessState::stopped) {
            look_behind(m_node.life.state);
        }
        if (m_node.process == ProcessState::running && !m_node.serves) {
            ask_unless_booting(uptime);
        }
        if (m_node.process == ProcessState::running && m_node.members.empty() && !m_node.gave_up.empty()) {
            ask_khepri_for_members();
        }
        // Its old data may have been put back since it began empty.
        m_node.life.began_empty = m_node.life.began_empty && !has_message_stores();
        m_node.crash_loop = !m_node.serves && m_node.container && supervision.backing_off; // for hosts, see Lookout
        return m_node;
    }

private:
    /// The broker's tools take a second of processor time each: a node that boots is not asked all the time.
    void ask_unless_booting(std::optional<std::chrono::seconds> uptime)
    {
        bool const is_starting = m_node.supervision && m_node.supervision->starting;
        auto& state = m_node.life.state;
        if (state == Life::State::boots) {
            if (!is_starting && uptime && *uptime >= k_early_boot) { // its log may leave out the end of a boot
                ask();
            }
            return;
        }
        if (state != Life::State::serves) { // an old tale: it runs, and logs elsewhere since, or less
            state = Life::State::unknown;
        }
        if (!is_starting || !uptime || *uptime >= k_early_boot) {
            ask();
        }
    }

    void read_files()
    {
        auto const& places = m_node.places;
        auto const& data = places.data;
        auto const texts = m_runner.read_all(m_node.name,
                                             {{places.log, k_log_size},
                                              {places.cookie, k_small_file},
                                              {given_up_file(places), k_small_file},
                                              {data + "/nodes_running_at_shutdown", k_small_file},
                                              {data + "-feature_flags", k_small_file},
                                              {data + "/cluster_nodes.config", k_small_file}},
                                             m_deadline, m_stop);
        m_node.life = life_of(text_of(texts[0]));
        m_last_data = places.config.empty() ? "" : data_directory_in(text_of(texts[0]));
        if (auto const* const error = std::get_if<base::Error>(texts.data())) {
            m_node.no_log = error->what();
        }
        m_node.cookie = text_of(texts[1]);
        m_node.cookie.erase(m_node.cookie.find_last_not_of("\r\n") + 1); // an editor's, or echo's: Erlang ignores it
        m_node.lacks_cookie = is_missing(texts[1]);
        if (m_node.lacks_cookie && m_node.process == ProcessState::stopped) {
            m_node.owner = owner_of_home(m_runner, m_node, m_deadline, m_stop);
        }
        std::istringstream given_up(text_of(texts[2]));
        m_node.gave_up.assign(std::istream_iterator<std::string>(given_up), {});
        if (!places.doubt.empty()) { // an old directory may be at the usual place
            m_node.no_database = places.doubt;
        } else if (auto const* const error = std::get_if<base::Error>(&texts[3]); error == nullptr) {
            read_mnesia(text_of(texts[3]), text_of(texts[4]), text_of(texts[5]));
        } else if (!is_missing(texts[3])) {
            m_node.no_database = error->what();
        }
    }

    /// Of a node that boots: it may be waiting for nodes that it once gave up, and that have joined again.
    void ask_khepri_for_members()
    {
        try {
            auto const census = take_census(m_runner, {m_node.name}, CensusDepth::states, m_deadline, m_stop);
            if (auto const* const metadata = census.find(ReplicaGroup::Kind::metadata)) {
                std::ranges::transform(metadata->members, std::back_inserter(m_node.members), &Replica::node);
            }
        } catch (base::Error const&) { // not yet
        }
    }

    /// What Mnesia goes by when the node starts. While it starts, for some seconds, the list lacks the node itself; so
    /// does what is left of it with Khepri.
    void read_mnesia(std::string const& running_nodes, std::string const& flags, std::string const& cluster_nodes)
    {
        auto const names = [](std::string const& text) {
            return logs::node_names(text.substr(0, text.find(']')), SIZE_MAX);
        };
        auto running = names(running_nodes);
        if (!contains(running, m_node.name)) {
            if (flags.find("khepri_db") != std::string::npos) {
                return;
            }
            running.push_back(m_node.name);
        }
        m_node.outlived_by = std::move(running);
        m_node.members = names(cluster_nodes); // {[rabbit@a,rabbit@b],[rabbit@a]}: all, those with a disk
    }

    bool has_message_stores()
    {
        auto const found =
            run_on_files(m_runner, m_node, {"test", "-d", m_node.places.data + "/msg_stores"}, m_deadline, m_stop);
        return found && found->status == 0;
    }

    void look_for_data()
    {
        auto const offline = [this](std::vector<std::string> argv) {
            return m_runner.run_offline(m_node.name, {.argv = std::move(argv), .input = {}, .deadline = m_deadline},
                                        m_stop);
        };
        auto const& data = m_node.places.data;
        try {
            m_node.has_data = m_node.places.doubt.empty() && offline({"test", "-d", data}).status == 0 &&
                              offline({"find", data + "/.", "-maxdepth", "0", "-empty"}).output.empty();
            if (!m_node.has_data && m_node.no_database.empty() && !m_last_data.empty() &&
                offline({"test", "-d", m_last_data + "/msg_stores"}).status == 0) {
                m_node.no_database =
                    fmt::format("it last ran with the data in {}, but its configuration names {}", m_last_data, data);
            }
        } catch (base::Error const& error) {
            if (m_node.places.platform != runner::Platform::kubernetes) { // there, look_around() goes by its claim
                m_node.no_database = error.what();
            }
        }
    }

    /// Nobody knows of a process: one that was started in another way than is known here may serve all the same.
    void look_behind(Life::State state)
    {
        look_for_data();
        // No node runs on a wiped host, and the broker's tools would leave a new Erlang cookie there.
        bool const wiped = m_node.lacks_cookie && !m_node.has_data;
        if (!wiped && !m_node.is_backing_off() && (state == Life::State::serves || state == Life::State::unknown)) {
            ask();
            m_node.process = m_node.serves ? ProcessState::running : ProcessState::stopped;
        }
    }

    void ask() { ask_for_status(m_runner, m_node, m_deadline, m_stop); }

    runner::Runner& m_runner;
    base::TimePoint m_deadline;
    base::Stop const& m_stop;
    Node m_node;
    std::string m_last_data; ///< its data directory by its log; only on a host
};

} // namespace

std::optional<base::Finished> run_on_files(runner::Runner& runner, Node const& node, std::vector<std::string> argv,
                                           base::TimePoint deadline, base::Stop const& stop)
{
    runner::Job const job{.argv = std::move(argv), .input = {}, .deadline = deadline};
    try {
        return node.process == ProcessState::stopped ? runner.run_offline(node.name, job, stop)
                                                     : runner.run(node.name, job, stop);
    } catch (base::Error const&) {
        return std::nullopt;
    }
}

std::string owner_of_home(runner::Runner& runner, Node const& node, base::TimePoint deadline, base::Stop const& stop)
{
    auto const home = node.places.cookie.substr(0, node.places.cookie.rfind('/') + 1);
    return base::last_line(
        run_on_files(runner, node, {"stat", "-Lc", "%U", home}, deadline, stop).value_or(base::Finished{}).output);
}

Node look_at(runner::Runner& runner, std::string const& node, base::TimePoint deadline, base::Stop const& stop)
{
    return Look(runner, node, deadline, stop).take();
}

std::optional<logs::Time> last_boot_of(runner::Runner& runner, std::string const& node, base::TimePoint deadline,
                                       base::Stop const& stop)
{
    auto const log = runner.places(node, deadline, stop).log;
    return life_of(text_of(runner.read_all(node, {{log, k_log_size}}, deadline, stop).front())).booted;
}

Facts look_at_all(runner::Runner& runner, std::vector<std::string> const& nodes, base::TimePoint deadline,
                  base::Clock const& clock, base::Stop const& stop)
{
    std::vector<std::future<Node>> looks;
    for (auto const& node : nodes) {
        looks.push_back(std::async(std::launch::async, [&] { return look_at(runner, node, deadline, stop); }));
    }
    Facts facts{.nodes = {},
                .stamp =
                    fmt::format("{:%Y%m%dT%H%M%SZ}", fmt::gmtime(std::chrono::system_clock::to_time_t(clock.wall())))};
    for (auto& look : looks) {
        facts.nodes.push_back(look.get());
    }
    add_ages_of_given_up(facts, runner, deadline, stop);
    return facts;
}

} // namespace rmqha::recover
