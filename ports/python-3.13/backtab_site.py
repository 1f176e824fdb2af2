"""Adds the user's packages to sys.path, after the interpreter's own, whose compiled psycopg2 must win."""

import os
import site

site.addsitedir("/packages")

# The option `packages` mounts its images here, unless one is all that it has.
if os.path.isdir("/packages.d"):
    for number in sorted(os.listdir("/packages.d"), key=lambda name: name.zfill(9), reverse=True):
        site.addsitedir(f"/packages.d/{number}")
        scripts = f"/packages.d/{number}/bin"
        if "PATH" in os.environ and scripts not in os.environ["PATH"].split(":"):
            os.environ["PATH"] += f":{scripts}"
