"""move_tables.py PROGRAM MAP ROOT MODULE...

Moves the constants of these modules from the program to files below ROOT, from where tables.c reads them. Zeros
take their place. The program itself runs this script, so it finds the constants in its own memory.
"""

import ctypes
import hashlib
import re
import struct
import sys
from pathlib import Path

PLACEHOLDER = b"?tables are in the program".ljust(64, b"\0")


def range_of(module, link_map):
    """The address and the size of a module's constants, which the linker keeps together."""
    pattern = rf"^ *(\w+) +\w+ +(\w+) .*\({module}\.o\):\(\.rodata\."
    pieces = [(int(address, 16), int(size, 16)) for address, size in re.findall(pattern, link_map, re.M)]
    for (address, size), (following, _) in zip(pieces, pieces[1:]):
        assert 0 <= following - (address + size) < 16, f"the constants of {module} are not contiguous"
    return pieces[0][0], sum(pieces[-1]) - pieces[0][0]


def replaced(program, old, new):
    assert program.count(old) == 1 and len(old) == len(new)
    return program.replace(old, new)


program_path, map_path, root, *modules = sys.argv[1:]
program = Path(program_path).read_bytes()
link_map = Path(map_path).read_text()
# The addresses are right only for this program.
directory = f"/usr/lib/python3.13/tables/{hashlib.sha256(program).hexdigest()[:16]}"
Path(root + directory).mkdir(parents=True)
for module in modules:
    address, size = range_of(module, link_map)
    constants = ctypes.string_at(address, size)
    program = replaced(program, constants, bytes(size))
    Path(root + directory, module).write_bytes(struct.pack("<II", address, size) + constants)
Path(program_path + ".new").write_bytes(replaced(program, PLACEHOLDER, directory.encode().ljust(64, b"\0")))
