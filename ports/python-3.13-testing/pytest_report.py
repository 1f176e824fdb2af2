"""Runs pytest with these arguments on a sample of the tests, and reports each as report.py does."""

import hashlib
import json
import os
import sys
from pathlib import Path

import pytest

# pytest redirects the descriptor 1, and tests fork.
OUTPUT, OWNER = os.dup(1), os.getpid()


def tell(name: str, event: str, cause: str = "") -> None:
    if os.getpid() == OWNER:
        os.write(OUTPUT, b"\x1e%s\n" % json.dumps([name, event, cause[-300:]]).encode())


def name_of(node: str) -> str:
    """The ids of some tests have megabytes of parameters."""
    return node if len(node) < 200 else node[:180] + hashlib.sha256(node.encode()).hexdigest()[:8]


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    seed, size = os.environ["SEED"], int(os.environ["SAMPLE"])
    ranked = sorted(items, key=lambda item: hashlib.sha256((item.nodeid + seed).encode()).digest())
    done = set(Path("ignored").read_text().split("\n"))
    drawn = {item for item in ranked[:size] if name_of(item.nodeid) not in done}
    items[:] = [item for item in items if item in drawn]


def pytest_collectreport(report: pytest.CollectReport) -> None:
    if not report.passed:
        tell(report.nodeid, "fail" if report.failed else "skip", report.longreprtext)


def pytest_runtest_logstart(nodeid: str) -> None:
    tell(name_of(nodeid), "start")


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    if report.failed:
        tell(name_of(report.nodeid), "fail", report.longreprtext)
    elif report.skipped or report.when == "call":
        is_skipped = report.skipped and not hasattr(report, "wasxfail")
        tell(name_of(report.nodeid), "skip" if is_skipped else "pass", report.longreprtext)


# Rewriting the assertions would take longer than most tests.
options = ["--assert=plain", "--continue-on-collection-errors", "--tb=short", "-q", "-p", "no:cacheprovider"]
status = pytest.main([*options, *sys.argv[1:]], plugins=[sys.modules[__name__]])
if status in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED, pytest.ExitCode.NO_TESTS_COLLECTED):
    print("\nResult:", "FAILURE" if status else "SUCCESS")
