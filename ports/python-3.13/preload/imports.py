"""The part of preloading that is written in Python. main.cc runs it, and then import_all and resume.

It begins before Python has a path for imports. The global `_start` has what the process was started with.
"""

import posix
import sys

_start = globals()["_start"]


class Variables:
    """Stands in for the dictionary behind os.environ, and fetches each variable when it is first used."""

    def __init__(self, values: dict[bytes, bytes]) -> None:
        self.known = values
        self.fetched = set(values)

    def having(self, *names: bytes) -> dict[bytes, bytes]:
        for name in names:
            if name not in self.fetched:
                self.fetched.add(name)
                if (value := _start.variable(name)) is not None:
                    self.known[name] = value
        return self.known

    def whole(self) -> dict[bytes, bytes]:
        return self.having(*(variable.partition(b"=")[0] for variable in _start.environment()))

    def __getitem__(self, name: bytes) -> bytes:
        return self.having(name)[name]

    def __setitem__(self, name: bytes, value: bytes) -> None:
        self.having(name)[name] = value

    def __delitem__(self, name: bytes) -> None:
        del self.having(name)[name]

    def __iter__(self) -> object:
        return iter(self.whole())

    def __len__(self) -> int:
        return len(self.whole())

    def __getattr__(self, name: str) -> object:
        return getattr(self.whole(), name)


variables = posix.environ = Variables(posix.environ)


def command_line() -> list[str]:
    return [sys.modules["os"].fsdecode(each) for each in _start.arguments()]


def file_of(module: str) -> str | None:
    """The file that `python -m` would run. Its packages are not imported."""
    name, places = "", None
    for part in [*module.split("."), "__main__"]:
        spec = sys.modules["_frozen_importlib_external"].PathFinder.find_spec(name + part, places)
        if spec is None or spec.submodule_search_locations is None:
            return spec and spec.origin
        name, places = f"{name}{part}.", list(spec.submodule_search_locations)
    return None


def set_arguments(finds_module: bool) -> None:
    _, option, operand, *others = given = command_line()
    first = operand if option == "--" else option == "-m" and finds_module and file_of(operand) or option
    vars(sys).setdefault("orig_argv", given)
    vars(sys).setdefault("argv", [first, *others])


def attribute_of_sys(name: str) -> list[str]:
    """The command line is an input only of imports that look at it."""
    if name not in ("argv", "orig_argv"):
        raise AttributeError(f"module 'sys' has no attribute {name!r}")
    set_arguments(finds_module=True)
    return vars(sys)[name]


def attribute_of_main(name: str) -> str:
    """Libraries take a program without a file for an interactive one."""
    if name == "__file__":
        _, option, operand, *_ = command_line()
        if option == "--":
            return sys.modules["os"].path.abspath(operand)
        if option == "-m" and (file := file_of(operand)):
            return file
    raise AttributeError(f"module '__main__' has no attribute {name!r}")


# The attributes that resume puts back, each after its owner and its name.
originals: list[tuple[object, str, object]] = []


def replace(owner: object, name: str, value: object) -> None:
    originals.append((owner, name, getattr(owner, name)))
    setattr(owner, name, value)


def describe_platform() -> None:
    """These functions would fetch the host name as well, which would keep nodes from sharing a checkpoint."""
    platform = __import__("platform")
    system, _, release, version, machine = posix.uname()
    for name, value in {"system": system, "release": release, "version": version, "machine": machine}.items():
        replace(platform, name, lambda value=value: value)


def is_literal(value: object, frame: object) -> bool:
    """Whether code that runs within the innermost import has this very object as a last argument or a named constant."""
    while frame and frame.f_code.co_filename != "<frozen importlib._bootstrap>":
        # Equal small numbers are one object, so not every constant may count.
        steps = [step for step in __import__("dis").get_instructions(frame.f_code) if step.opname != "EXTENDED_ARG"]
        for load, use, then in zip(steps, steps[1:], steps[2:]):
            if load.opname == "LOAD_CONST" and load.argval is value:
                if use.opname in ("CALL", "STORE_NAME") or then.opname == "CALL_KW":
                    return True
        frame = frame.f_back
    return False


def watch_seeds(owner: type, name: str, converter: object) -> None:
    """A computed seed may come from a time that a library was allowed to read. watch.cc sees those from the kernel.

    The code `converter` passes on a seed that has been checked.
    """
    original = getattr(owner, name)

    def method(self: object, *arguments: object, **named: object) -> None:
        # A bound method can outlive the imports.
        if originals and (caller := sys._getframe(1)).f_code is not converter:
            seed = arguments[0] if arguments else named.get("a")
            if seed is not None and not is_literal(seed, caller):
                _start.refuse_seed()
        original(self, *arguments, **named)

    replace(owner, name, method)


def import_all(modules: str, first_path: str) -> str | None:
    """Returns what keeps the result from being saved."""
    del sys.argv, sys.orig_argv
    sys.__getattr__ = attribute_of_sys
    sys.modules["__main__"].__getattr__ = attribute_of_main
    if not sys.flags.safe_path:
        sys.path.insert(0, first_path)
    name = "platform and random"
    try:
        describe_platform()
        random = __import__("random")
        state = random.getstate()
        base, converter = random.Random.__base__, random.Random.seed.__code__
        for owner, method in (random.Random, "seed"), (base, "seed"), (base, "__init__"):
            watch_seeds(owner, method, converter)
        for name in modules.split(","):
            __import__(name)
            if random.getstate() != state:
                return f"importing {name} uses the module random; do that later, or preload only modules that do not"
    except BaseException as error:
        return f"importing {name} raised {type(error).__name__}: {error}"
    return None


def resume(outcome: str) -> None:
    """Gives the process what is its own, whether it has run the imports or restored them."""
    os = sys.modules["os"]
    set_arguments(finds_module=False)
    del sys.__getattr__, sys.modules["__main__"].__getattr__
    while originals:
        setattr(*originals.pop())
    posix.environ = os.environ._data = os.environb._data = variables.whole()
    sys._xoptions["checkpoint"] = outcome
    sys.modules["random"].seed()
    if ssl := sys.modules.get("_ssl"):
        ssl.RAND_add(os.urandom(32), 32)
    for name in "multiprocessing.process", "billiard.process":
        if name in sys.modules and (process := sys.modules[name].current_process()).authkey == _start.process_key():
            process.authkey = os.urandom(32)
