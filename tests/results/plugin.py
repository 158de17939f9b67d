"""For pytest under scripts/test: keeps the result of each case, leaves out those that have passed, and starts none too late."""
import os

import pytest

from results.store import FAILED, PASSED, REMOVED, SKIPPED, WAITING, Store, is_time_up, outcome


def function_of(case):
    return case.partition("[")[0]


class Plugin:
    def __init__(self):
        self.store = Store(os.environ["RMQHA_RESULTS"])
        self.test = os.environ["RMQHA_TEST"]
        self.passed_before = []

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, session, items):
        known = {case: history for (test, case), history in self.store.histories().items() if test == self.test and case}
        cases = {item.nodeid for item in items}
        functions = set(map(function_of, cases))
        for case in set() if session.testsfailed else set(known) - cases:  # a file that cannot be imported has no cases
            if function_of(case) not in functions or outcome(known[case]) == WAITING:  # a failed seed stays
                self.store.add(self.test, case, REMOVED)
        self.passed_before = [item for item in items if self.store.has_passed(known.get(item.nodeid))]
        items[:] = [item for item in items if item not in self.passed_before]
        session.config.hook.pytest_deselected(items=self.passed_before)
        for item in items:
            if item.nodeid not in known:
                self.store.add(self.test, item.nodeid, WAITING)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_protocol(self):
        return True if is_time_up() else None

    def pytest_runtest_logreport(self, report):
        if not report.passed or report.when == "call":
            self.store.add(self.test, report.nodeid, FAILED if report.failed else SKIPPED if report.skipped else PASSED)

    @pytest.hookimpl(trylast=True)
    def pytest_sessionfinish(self, session):
        if self.passed_before and session.exitstatus in (pytest.ExitCode.NO_TESTS_COLLECTED, 77):  # 77: all others were skipped
            session.exitstatus = pytest.ExitCode.OK
