"""Replaces the functions by which libraries would conclude that something cannot work here, although it does."""

import sys

# The names of the C library open the interpreter itself, which also has the functions of libpq.
FILES = {"c": "libc.so.6", "m": "libm.so.6", "pq": "libc.so.6"}


def find_library(name: str) -> str | None:
    return FILES.get(name)


OVERRIDES = {
    # psycopg 3 looks for libpq with it. The original runs ldconfig and the compiler. A node has neither, and
    # starting a process would rule out `preload`.
    "ctypes.util": {"find_library": find_library},
    # argon2-cffi 25 assumes that WebAssembly has no threads, and refuses a parallelism above 1.
    "argon2._utils": {"_is_wasm": lambda: False},
}

# Importing those modules now would slow every start, and so would importlib.machinery.
machinery = sys.modules["_frozen_importlib_external"]


class Loader(machinery.SourceFileLoader):
    def exec_module(self, module: object) -> None:
        super().exec_module(module)
        vars(module).update(OVERRIDES[self.name])

    @classmethod
    def find_spec(cls, name: str, path: list[str] | None = None, target: object = None) -> object:
        spec = machinery.PathFinder.find_spec(name, path, target) if name in OVERRIDES else None
        # The user's library may be in a ZIP file, or have only bytecode.
        if spec is not None and isinstance(spec.loader, machinery.SourceFileLoader):
            spec.loader = cls(name, spec.origin)
        return spec


sys.meta_path.insert(0, Loader)
