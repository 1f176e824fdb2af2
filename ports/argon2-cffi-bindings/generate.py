"""generate.py HEADER OUTPUT: writes the C source of the extension, which binds all of argon2.h."""
import re
import sys
from pathlib import Path

from cffi import FFI, recompiler

header, output = sys.argv[1:]
# cffi has no preprocessor. It takes the values of constants from the compiler.
text = re.sub(r'/\*.*?\*/|\\\n', '', Path(header).read_text(), flags=re.S)
constants = re.findall(r'^#define (ARGON2_\w+) +\(*(?:UINT|ARGON2_|\d)', text, flags=re.M)
declarations = re.sub(r'^(#.*|extern "C" \{|\}$|ARGON2_PUBLIC)', '', text, flags=re.M)

ffi = FFI()
ffi.cdef(declarations + ''.join(f'#define {name} ...\n' for name in constants))
recompiler.make_c_source(ffi, '_ffi', '#include <argon2.h>', output)
