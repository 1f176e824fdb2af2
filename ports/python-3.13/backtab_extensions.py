"""Keeps a built-in extension from running with the Python files of another version. extensions.cc calls `check`."""

import os
import sys

BUILT_IN = os.path.join(os.path.dirname(__file__), "site-packages")
SUFFIX = ".cpython-313.so"
REMEDY = "install the libraries into an empty directory, with the constraints.txt of backtab's Python package"


def check(path: str) -> None:
    """Raises ImportError unless the extension in this file may be loaded."""
    if path.startswith(f"{BUILT_IN}/"):
        check_wrappers(path.removeprefix(f"{BUILT_IN}/").split("/")[0].removesuffix(SUFFIX).lstrip("_"))
        return
    # dlopen would take a built-in module for any file of its name, also in a copy of its package.
    folder = os.path.dirname(path)
    while os.path.isfile(f"{folder}/__init__.py") and folder != os.path.dirname(folder):
        if os.path.isfile(f"{BUILT_IN}/{os.path.basename(folder)}/__init__.py"):
            if os.path.isfile(BUILT_IN + path.removeprefix(os.path.dirname(folder)).partition(".")[0] + SUFFIX):
                check_copy(folder)
        folder = os.path.dirname(folder)


def check_copy(folder: str) -> None:
    """A package that hides a built-in one must have the same Python files."""
    name = os.path.basename(folder)
    for directory, _, files in os.walk(f"{BUILT_IN}/{name}"):
        for own in (f"{directory}/{file}" for file in files if file.endswith(".py")):
            if content_of(own) != content_of(folder + own.removeprefix(f"{BUILT_IN}/{name}")):
                raise ImportError(
                    f"{name} is built in, and {folder} hides it with the files of another version; "
                    "remove that copy, or give it in the option packages, where it does no harm",
                    name=name,
                )


def check_wrappers(library: str) -> None:
    """A library that is only a compiled part is named after the one that wraps it, as pydantic_core is."""
    wrapper = library
    while wrapper := wrapper.rpartition("_")[0]:
        folder = folder_of(wrapper)
        if folder is None or folder.startswith(f"{BUILT_IN}/"):
            continue
        if os.path.isdir(f"{BUILT_IN}/{wrapper}"):
            check_copy(folder)
        elif installed := metadata_of(library, BUILT_IN):
            check_pin(folder, library, fields(installed, "Version")[0])


def check_pin(folder: str, library: str, version: str) -> None:
    directory, wrapper = os.path.split(folder)
    # The package argon2 belongs to argon2-cffi.
    metadata = metadata_of(wrapper, directory) or metadata_of(library.rpartition("_")[0], directory)
    if not metadata:
        __import__("warnings").warn(
            f"{folder} has no dist-info, so it may not fit the built-in {library} {version}; {REMEDY}",
            RuntimeWarning,
        )
    for requirement in fields(metadata, "Requires-Dist"):
        name, _, pin = "".join(each for each in requirement if each not in " ()").partition("==")
        # One with a marker belongs to an extra, or to another platform.
        if normalized(name) == library and not set(pin) & set(";,*") and pin not in ("", version):
            raise ImportError(
                f"{wrapper} in {directory} needs {name} {pin}, but {version} is built in; {REMEDY}", name=library
            )


def folder_of(package: str) -> str | None:
    """Where a package has been imported from, or would be."""
    spec = getattr(sys.modules.get(package), "__spec__", None)
    spec = spec or sys.modules["_frozen_importlib_external"].PathFinder.find_spec(package)
    return os.path.dirname(spec.origin) if spec and spec.origin and spec.submodule_search_locations else None


def metadata_of(library: str, directory: str) -> bytes:
    """importlib.metadata would take longer to import than most libraries do."""
    entries = os.listdir(directory) if os.path.isdir(directory) else []
    return b"\n".join(
        content_of(f"{directory}/{entry}/METADATA").replace(b"\r", b"").partition(b"\n\n")[0]
        for entry in entries
        if entry.endswith(".dist-info") and normalized(entry.rpartition("-")[0].rpartition("-")[0]) == library
    )


def fields(metadata: bytes, key: str) -> list[str]:
    lines = (line.partition(":") for line in metadata.decode(errors="replace").split("\n"))
    return [value.strip() for name, _, value in lines if name.lower() == key.lower()]


def normalized(name: str) -> str:
    return name.lower().replace("-", "_").replace(".", "_")


def content_of(path: str) -> bytes:
    try:
        with open(path, "rb") as file:
            return file.read()
    except OSError:
        return b""
