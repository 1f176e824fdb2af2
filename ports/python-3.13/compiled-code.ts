/** What libraries have compiled for another machine. */
import { userFiles } from 'backtab/server';

const EXTENSION_MODULE = /\.(cpython-\d+t?-[\w-]+\.so|abi3(-[\w-]+)?\.so|cp\d+t?-\w+\.pyd)$/;
const SHARED_LIBRARY = /\.(so(\.\d+)*|dylib|dll|pyd)$/;

/** The empty file that stands for an extension that a recipe has linked in. */
const LINKED_MODULE = /\.cpython-313\.so$/;

/** cli/src/check/installed.ts recognizes it in images by its first words. */
const MISSING_EXTENSION = `raise ImportError(
    f"{__name__} is compiled for another machine, so it cannot be loaded; "
    '"npx backtab check" says whether a package has it built in, or else link it into the interpreter with a recipe',
    name=__name__,
)
`;

/** Returns the files without shared libraries, and with a module that raises `ImportError` for each extension. */
export function withoutCompiledCode(tree: userFiles.Tree): userFiles.Tree {
  const kept: userFiles.Tree = new Map();
  for (const [path, entry] of tree) {
    if (EXTENSION_MODULE.test(path)) {
      // Many packages have the same module in Python, or do without it after an ImportError.
      const source = path.replace(EXTENSION_MODULE, '.py');
      if (!tree.has(source)) kept.set(source, userFiles.entryOf(MISSING_EXTENSION));
    } else if (LINKED_MODULE.test(path) || !SHARED_LIBRARY.test(path)) kept.set(path, entry);
  }
  return kept;
}
