/** What to tell the owner of a program that is neither a command nor a library. */
import { componentSections, type CoreImport, type ModuleOutline } from '../abi/component.ts';
import { worldExports } from '../abi/embedded-type.ts';
import { name as encodeName } from '../abi/wasm-encoder.ts';
import { explainImport, foreignImports, isPreview1, tellingImport } from './imports.ts';

/** The two ways to a program that runs. */
export const BUILD_ADVICE =
  'for a library that spawn can call, declare its functions in a WIT world and build it with ' +
  "wit-bindgen's bindings (backtab cc -mexec-model=reactor, or Rust's target wasm32-wasip2); " +
  'for a command, build it with a main function (backtab cc without that option, or a binary for wasm32-wasip2)';

/** What precedes the name of an import in a component's type. */
const importPrefix = [0x03, 0x00];

/**
 * Explains why a core module cannot run, if that is because of its world, or of imports that no version
 * of WASI has.
 */
export function explainModule(
  { imports, exports }: ModuleOutline,
  binary: Uint8Array<ArrayBuffer>,
  isCommand: boolean,
): string | undefined {
  const foreign = foreignImports(imports);
  if (isCommand && foreign.length === 0) return undefined;
  const telling = tellingImport(foreign);
  if (telling !== undefined) return explainImport(telling.module, telling.name);

  // A C library brings the types of WASI, so a section alone is no sign of a world.
  const types = Array.from(componentSections(binary)).flatMap(({ id, contents }) =>
    id === 0 && contents.name().startsWith('component-type') ? [contents.rest()] : [],
  );
  const declared = isCommand ? [] : types.flatMap(worldExports);
  // A world declares the interface of `[async-lift]a:b/c#f`, and no built-in such as `[task-return]f`.
  const isWorldExport = (name: string): boolean =>
    declared.includes(name.replace(/^\[async-lift[^\]]*\]|#.*/g, ''));
  const isWorldImport = ({ module, name }: CoreImport): boolean =>
    name.startsWith('[') || declaresImport(types, module === '$root' ? name : module);
  const hasWorld = types.length > 0 && (isCommand || exports.some(isWorldExport));
  const unknown = hasWorld ? foreign.find((each) => !isWorldImport(each)) : foreign[0];
  if (unknown !== undefined) {
    const isLibrary = !isCommand && !hasWorld && exports.some((name) => name !== 'memory');
    return isLibrary
      ? `the core module is not a WASI command, and imports ${unknown.module}.${unknown.name} without a world; ${BUILD_ADVICE}`
      : explainImport(unknown.module, unknown.name);
  }
  if (!hasWorld) return undefined;
  const adapter = isCommand ? ' --wasi-command' : ' --wasi-reactor';
  const option = imports.some(({ module }) => isPreview1(module)) ? adapter : '';
  return `the program is a core module with a WIT world; make a component of it with "jco new${option} MODULE -o COMPONENT"`;
}

function declaresImport(types: Uint8Array[], name: string): boolean {
  const wanted = [...importPrefix, ...encodeName(name)];
  return types.some((type) =>
    type.some((_, at) => wanted.every((byte, i) => type[at + i] === byte)),
  );
}
