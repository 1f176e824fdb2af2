#!/usr/bin/env python3
"""The Python that the crate's build script calls. The real one would need setuptools, and name its own headers."""

import os
import runpy
import sys

from cffi import recompiler

if sys.argv[1] != "-c":
    ffi = runpy.run_path(sys.argv[1])["ffi"]
    name, source, *_ = ffi._assigned_source
    recompiler.make_c_source(ffi, name, source, f"{os.environ['OUT_DIR']}/{name}.c")
elif "setuptools" in sys.argv[2]:
    print(f"{os.environ['BACKTAB_PREFIX']}/include/python3.13", end="")
else:
    exec(sys.argv[2])
