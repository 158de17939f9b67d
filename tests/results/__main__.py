"""Runs suites with ctest in the current build directory, keeps their results, and prints where each suite stands."""
import argparse
import collections
import json
import os
import pathlib
import re
import signal
import subprocess
import sys

from results.store import FAILED, PASSED, SKIPPED, WAITING, Store, is_time_up, open_failure, outcome

TESTS_FAILED, UNFINISHED = 8, 75  # exit codes; the first is ctest's
RESULT = re.compile(r" *\d+/\d+ Test +#(?P<number>\d+): .*(?:   |\*\*\*)(?P<outcome>[A-Z].*?) +(?P<seconds>[\d.]+) sec$")
Test = collections.namedtuple("Test", "number name labels has_cases")


def all_tests():
    tests = []
    for number, test in enumerate(json.loads(subprocess.check_output(["ctest", "--show-only=json-v1"]))["tests"], 1):
        values = {one["name"]: one["value"] for one in test.get("properties", ())}
        has_cases = any(variable.startswith("RMQHA_TEST=") for variable in values.get("ENVIRONMENT", ()))
        tests.append(Test(number, test["name"], values.get("LABELS", []), has_cases))
    return tests


def is_in(test, suite):
    """The part of a suite that CI runs is labelled SUITE-main."""
    return any(label.endswith("-main") if suite == "main" else label.removesuffix("-main") == suite for label in test.labels)


def skipped_in_log():
    """A C++ test that does not apply passes, and says so."""
    logs = sorted(pathlib.Path("Testing/Temporary").glob("LastTest.log*"), key=os.path.getmtime)
    parts = re.split(r"(?m)^\d+/\d+ Testing: (.*)$", logs[-1].read_text(errors="replace") if logs else "")
    return {name for name, output in zip(parts[1::2], parts[2::2]) if re.search(r"(?m)^skipped: ", output)}


def run(tests, chosen, store, jobs):
    command = ["ctest", "--output-on-failure", "-j", jobs, "-I", ",".join(["0,0,0", *(str(test.number) for test in chosen)])]
    ctest = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace",
                             env={**os.environ, "RMQHA_RESULTS": str(store.path.resolve())})
    passed = set()
    try:
        for line in ctest.stdout:
            found = RESULT.match(line)
            if found and found["outcome"] not in ("Skipped", "Not Run"):  # it was too late, or a fixture failed
                test = tests[int(found["number"]) - 1]
                store.add(test.name, "", PASSED if found["outcome"] == "Passed" else FAILED, float(found["seconds"]))
                passed |= {test.name} if found["outcome"] == "Passed" and not test.has_cases else set()
            print(line, end="", flush=True)
    finally:
        for name in passed & skipped_in_log():
            store.add(name, "", SKIPPED)
        ctest.stdout.close()
        ctest.wait()
    return ctest.returncode


def counted(tests, histories):
    """The keys that count: the cases of a Python suite, and the suite itself until they are known or if only it has failed."""
    keys = []
    for test in tests:
        cases = [key for key in histories if key[0] == test.name and key[1]]
        only_itself = open_failure(histories[test.name, ""]) and not any(open_failure(histories[key]) for key in cases)
        is_empty = test.has_cases and outcome(histories[test.name, ""]) == PASSED
        keys += cases + ([(test.name, "")] if only_itself or not (cases or is_empty) else [])
    return keys


def report(tests, suites, histories):
    """Returns the outcomes that occur in these suites."""
    row = "{:<21} {:>6} {:>7} {:>6} {:>7} {:>7}  {}".format
    print("\n" + row("SUITE", "PASSED", "SKIPPED", "FAILED", "NOT RUN", "MINUTES", "COMMITS"))
    outcomes = set()
    for suite in suites:
        own = [test for test in tests if is_in(test, suite)]
        keys = counted(own, histories)
        counts = collections.Counter(outcome(histories[key]) for key in keys)
        seconds = sum(record["seconds"] for test in own for record in histories[test.name, ""])
        ran = sorted((histories[key][-1] for key in keys if outcome(histories[key]) != WAITING), key=lambda one: one["committed"])
        print(row(suite, *(counts[one] for one in (PASSED, SKIPPED, FAILED, WAITING)), f"{seconds / 60:.1f}",
                  " ".join(dict.fromkeys(record["commit"] for record in ran))).rstrip())
        outcomes |= set(counts)
    for test, case in counted(tests, histories):
        if failure := open_failure(histories[test, case]):
            since = " (it has passed since, but not on a later commit)" if histories[test, case][-1]["outcome"] == PASSED else ""
            print(f"failed on {failure['commit'] or 'an earlier run'}: {case or test}{since}")
    return outcomes


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("file")
    parser.add_argument("suites", nargs="+")
    parser.add_argument("--resume", action="store_true")
    parser.add_argument("--run-nothing", action="store_true")
    parser.add_argument("--jobs", default="1")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    store = Store(options.file)
    tests = all_tests()
    if empty := [suite for suite in options.suites if not any(is_in(test, suite) for test in tests)]:
        sys.exit(f"ctest has no test of {' '.join(empty)}")
    chosen = [test for test in tests if any(is_in(test, suite) for suite in options.suites)]
    store.restart(set() if options.resume else {test.name for test in chosen})
    histories = store.histories()
    # pytest starts no case too late, and only it knows which there are, such as those of more seeds.
    chosen = [test for test in chosen if test.has_cases or not (is_time_up() or store.has_passed(histories[test.name, ""]))]
    status = run(tests, chosen, store, options.jobs) if chosen and not options.run_nothing else 0
    outcomes = report(tests, options.suites, store.histories())
    if WAITING in outcomes:
        print("some tests have not run: the same command with --resume continues")
    return status or (TESTS_FAILED if options.resume and FAILED in outcomes else UNFINISHED if WAITING in outcomes else 0)


try:
    sys.exit(main())
except KeyboardInterrupt:
    sys.exit(130)
