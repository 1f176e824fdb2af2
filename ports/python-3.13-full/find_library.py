"""Lets ctypes.util.find_library find the libraries in the interpreter, which psycopg 3 depends on.

The original runs ldconfig and the compiler. A node has neither, and starting a process would rule out `preload`.
"""

import sys

# The names of the C library open the interpreter itself, which also has the functions of libpq.
FILES = {"c": "libc.so.6", "m": "libm.so.6", "pq": "libc.so.6"}


def find_library(name: str) -> str | None:
    return FILES.get(name)


# Importing ctypes.util now would slow every start, and so would importlib.machinery.
machinery = sys.modules["_frozen_importlib_external"]


class Loader(machinery.SourceFileLoader):
    def exec_module(self, module: object) -> None:
        super().exec_module(module)
        module.find_library = find_library

    @classmethod
    def find_spec(cls, name: str, path: list[str] | None = None, target: object = None) -> object:
        spec = machinery.PathFinder.find_spec(name, path, target) if name == "ctypes.util" else None
        if spec is not None:
            spec.loader = cls(name, spec.origin)
        return spec


sys.meta_path.insert(0, Loader)
