"""Runs regrtest with these arguments, and reports each test as it goes, so that a crash loses no result."""

import json
import os

from test import support
from test.libregrtest.main import main
from test.libregrtest.testresult import RegressionTestResult
from test.support import import_helper, os_helper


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
                # Some tests have an attribute `id` of their own.
                write(output, b"\x1e%s\n" % dumps([type(test).id(test), verdict, cause]).encode())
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


def unlink_if_present(path):
    """The tests' clean-up tries each directory of sys.path. In a read-only one, as on Linux, that gives EROFS."""
    if os.path.lexists(path):
        os_helper.unlink(path)


if __name__ == "__main__":
    # The package is configured without the tests' C modules, which this interpreter has.
    support.TEST_MODULES_ENABLED = True
    import_helper.unlink = unlink_if_present
    report_tests()
    main()
