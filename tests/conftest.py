"""The options and fixtures of all Python suites. README.md here explains them."""
import contextlib
import os
import signal
import tempfile
import uuid

import pytest

from lab.cluster import series
from lab.datacenter import Datacenter
from lab.hosts import Network
from lab.program import ROOT, Process, Program, Unavailable
from lab.witness import Vhost
from results.plugin import Plugin

SKIPPED = 77  # the exit code when this machine could run none of the tests


def seeds_in(text):
    ranges = [part.split("-") for part in text.split(",")]
    return [seed for ends in ranges for seed in range(int(ends[0]), int(ends[-1]) + 1)]


def pytest_addoption(parser):
    add = parser.getgroup("rmqha").addoption
    add("--program", type=os.path.abspath, default=str(ROOT / "build/release/rmqha"), help="the rmqha under test")
    add("--brokers", type=lambda text: sorted(text.split(","), key=series), default="3.13,4.3",
        help="versions of RabbitMQ (default: 3.13,4.3)")
    add("--seeds", type=seeds_in, default=os.environ.get("RMQHA_SEEDS") or "1-2",
        help="of the oracles, such as 7 or 1-30,45 (default: RMQHA_SEEDS, or 1-2)")
    add("--scenario", help='twin: this one for every seed ("nothing" must find nothing); containers: as -k for them')
    add("--keep", action="store_true", help="twin: leave the clusters running, with the vhosts of the seeds")
    add("--standby-nodes", type=int, default=1, help="of the standby in oracles/sites/test_work.py; one of several is killed")
    add("--minutes", type=float, default=1, help="causes, lived-in: how long the healthy applications run")
    add("--earlier", type=os.path.abspath, default=os.environ.get("RMQHA_EARLIER") or None,
        help="the program of an earlier release (default: RMQHA_EARLIER)")
    add("--line", action="store_true", help="sites: 50 ms round trips and 1 %% loss between them")
    add("--nodes", type=int, default=1, help="sites: the size of the active one")
    add("--image", type=os.path.abspath, help="containers: run the monitor from this image of scripts/package")


def pytest_configure(config):
    if "RMQHA_RESULTS" in os.environ:
        config.pluginmanager.register(Plugin())
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that clusters are taken down


def pytest_generate_tests(metafunc):
    for name, values in (("version", metafunc.config.option.brokers), ("seed", metafunc.config.option.seeds)):
        if name in metafunc.fixturenames:
            metafunc.parametrize(name, values, scope="module" if name == "version" else "function")


@pytest.hookimpl(hookwrapper=True)
def pytest_collection_modifyitems(items):
    """The tests of one cluster go together. pytest 7 mixes them when they have further parameters, and starts it twice."""
    places = {item: place for place, item in enumerate(items)}
    yield

    def order(item):
        given = item.callspec.params if hasattr(item, "callspec") else {}
        return item.path, str(given.get("version") or given.get("way") or ""), places[item]

    items.sort(key=order)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    report = (yield).get_result()
    if call.excinfo and call.excinfo.errisinstance(Unavailable):
        report.outcome, report.longrepr = "skipped", (str(item.path), 0, str(call.excinfo.value))
        item.session.lacks_something = True


def pytest_terminal_summary(terminalreporter):
    """scripts/test collects these lines."""
    for report in terminalreporter.stats.get("skipped", ()):
        terminalreporter.line(f"skipped: {report.nodeid}: {report.longrepr[2].removeprefix('Skipped: ')}")
    for report in terminalreporter.stats.get("xfailed", ()):
        terminalreporter.line(f"expected failure: {report.nodeid}: {report.wasxfail}")


def pytest_sessionfinish(session):
    reporter = session.config.pluginmanager.get_plugin("terminalreporter")
    if session.exitstatus == 0 and hasattr(session, "lacks_something") and "passed" not in reporter.stats:
        session.exitstatus = SKIPPED
    if session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and session.config.option.keyword.startswith("not (main"):
        session.exitstatus = pytest.ExitCode.OK  # on one broker, the part that CI runs can be the whole suite


@pytest.fixture(scope="session")
def program(pytestconfig):
    """rmqha, with a state and a configuration of its own. scripts/test takes down what is left in RMQHA_LAB_HOMES."""
    with contextlib.ExitStack() as cleanup:
        if pytestconfig.option.keep:
            home = tempfile.mkdtemp(prefix="rmqha-lab-")
            cleanup.callback(print, f"\nthe clusters stay: export XDG_STATE_HOME={home}/state")
        else:
            home = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="rmqha-lab-", dir=os.environ.get("RMQHA_LAB_HOMES")))
        os.environ.update(XDG_STATE_HOME=f"{home}/state", XDG_CONFIG_HOME=f"{home}/config")
        rmqha = Program(pytestconfig.option.program)
        if not pytestconfig.option.keep:
            cleanup.callback(rmqha, "cluster down --all --yes -q")
        yield rmqha


@pytest.fixture(scope="session")
def newest(pytestconfig):
    return pytestconfig.option.brokers[-1]


@pytest.fixture
def vhost(cluster):
    """An empty one, in what the suite's fixture `cluster` returns."""
    with Vhost(cluster, f"test-{uuid.uuid4().hex[:8]}") as made:
        yield made
        Process.kill_all()


@pytest.fixture
def network():
    with Network() as made:
        yield made


@pytest.fixture
def site(network, pytestconfig):
    return Datacenter(network, pytestconfig.option.program)


@pytest.fixture
def cleanup():
    with contextlib.ExitStack() as stack:
        yield stack


@pytest.fixture(autouse=True)
def no_process_outlives_its_test():
    yield
    Process.kill_all()
