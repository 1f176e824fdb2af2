"""Runs regrtest with these arguments, and reports each test as it goes, so that a crash loses no result."""

import json
import os

from test.libregrtest.main import main
from test.libregrtest.testresult import RegressionTestResult


def report_tests():
    output, owner = os.dup(1), os.getpid()
    # Tests replace these.
    write, getpid, dumps = os.write, os.getpid, json.dumps

    def wrap(method, verdict_of):
        original = getattr(RegressionTestResult, method)

        def wrapper(self, test, *details):
            verdict = verdict_of(*details)
            # Only a subtest has this attribute, and it is skipped alone.
            is_part = hasattr(test, "test_case")
            if verdict and not is_part and getpid() == owner:
                cause = str(details[-1][1] if verdict == "fail" else details[-1])[:300] if details else ""
                write(output, b"\x1e%s\n" % dumps([test.id(), verdict, cause]).encode())
            return original(self, test, *details)

        setattr(RegressionTestResult, method, wrapper)

    wrap("startTest", lambda: "start")
    wrap("addSuccess", lambda: "pass")
    wrap("addExpectedFailure", lambda error: "pass")
    wrap("addSkip", lambda reason: "skip")
    wrap("addError", lambda error: "fail")
    wrap("addFailure", lambda error: "fail")
    wrap("addUnexpectedSuccess", lambda: "surprise")
    wrap("addSubTest", lambda part, error: error and "fail")
    wrap("stopTest", lambda: "stop")


if __name__ == "__main__":
    report_tests()
    main()
