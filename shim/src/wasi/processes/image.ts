/** The core modules that processes run, and how they are found in a program's file. */
import { componentSections, readOutline, unlessMalformed } from '../../abi/component.ts';
import { concatenate } from '../../concatenate.ts';
import type { Host } from '../../host/host.ts';
import type { Recycler } from './recycler.ts';

/** The interface that only a kernel for processes imports; sdk/kernel/shared/host has its WIT. */
export const PROCESS_INTERFACE = 'backtab:process/host';

/** The export by which a thread enters a program (sdk/kernel/gate/instance.S). */
export const ENTER_EXPORT = 'backtab_enter';

/** The custom section in which a kernel's component has the program that it starts. */
const PROGRAM_SECTION = 'backtab:program';

/** The custom section in which a command with imports of its own has its kernel for processes. */
const KERNEL_SECTION = 'backtab:kernel';

const HEADER_SIZE = 8;

const section = { custom: 0, module: 1 } as const;

type Bytes = Uint8Array<ArrayBuffer>;

/** A core module, with the bytes from which a trap is explained. */
export interface CompiledModule {
  readonly module: WebAssembly.Module;
  readonly bytes: Uint8Array<ArrayBuffer>;
}

/** A program that the kernel can instantiate. */
export interface Image extends CompiledModule {
  /** Makes the imports of an instance, if it calls any. */
  readonly imports?: (memory: () => Uint8Array) => InstanceImports;
  readonly recycler?: Recycler;
}

/** The imports that an instance calls. */
export interface InstanceImports {
  readonly values: WebAssembly.Imports;
  /** Takes the instance's exports before it runs. */
  attach?(exports: WebAssembly.Exports): void;
}

/** The program that a kernel's component starts; undefined in other components. */
export function embeddedProgram(component: Bytes): Bytes | undefined {
  return customSection(component, PROGRAM_SECTION);
}

/** The kernel's component in a command that has both processes and imports of its own. */
export function embeddedKernel(component: Bytes): Bytes | undefined {
  return customSection(component, KERNEL_SECTION);
}

function customSection(component: Bytes, name: string): Bytes | undefined {
  for (const { id, contents } of componentSections(component)) {
    if (id === section.custom && contents.name() === name) return contents.rest();
  }
  return undefined;
}

/** A copy of a kernel's component without the program that it starts. */
export function withoutProgram(component: Bytes): Bytes {
  const kept = [component.slice(0, HEADER_SIZE)];
  let start = HEADER_SIZE;
  for (const { id, contents } of componentSections(component)) {
    const isProgram = id === section.custom && contents.name() === PROGRAM_SECTION;
    const rest = contents.rest();
    const end = rest.byteOffset + rest.length - component.byteOffset;
    if (!isProgram) kept.push(component.subarray(start, end));
    start = end;
  }
  return concatenate(kept);
}

/** Where a core module is in a component's file. */
export interface ModulePlace {
  readonly start: number;
  readonly end: number;
  /** For the program that a kernel starts: where its section begins. The rest of the file is that kernel. */
  readonly sectionStart?: number;
}

/** Finds the module with a component's own code. Returns undefined for any other file. */
export function mainModuleOf(file: Bytes): ModulePlace | undefined {
  return unlessMalformed(() => {
    if (readOutline(file)?.kind !== 'component') return undefined;
    let largest: ModulePlace | undefined;
    let end = HEADER_SIZE;
    for (const { id, contents } of componentSections(file)) {
      const isProgram = id === section.custom && contents.name() === PROGRAM_SECTION;
      const { byteOffset, length } = contents.rest();
      const [sectionStart, start] = [end, byteOffset - file.byteOffset];
      end = start + length;
      if (isProgram) return { start, end, sectionStart };
      if (id === section.module && (!largest || length > largest.end - largest.start))
        largest = { start, end };
    }
    return largest;
  });
}

/**
 * Compiles the program in a file that a process wants to execute.
 *
 * @returns undefined unless `backtab cc` or `backtab c++` of a release with processes has linked it.
 */
export async function compileImage(host: Host, file: Bytes): Promise<CompiledModule | undefined> {
  try {
    const bytes = findModule(file);
    return bytes && { module: await host.compile(bytes), bytes };
  } catch (error) {
    if (error instanceof RangeError || error instanceof WebAssembly.CompileError) return undefined;
    throw error;
  }
}

function findModule(file: Bytes): Bytes | undefined {
  const outline = readOutline(file);
  if (outline?.kind !== 'component') {
    return outline?.exports.includes(ENTER_EXPORT) ? file : undefined;
  }
  const candidate =
    embeddedProgram(file) ??
    Array.from(componentSections(file))
      .find(({ id }) => id === section.module)
      ?.contents.rest();
  return candidate && readOutline(candidate)?.kind === 'module' ? findModule(candidate) : undefined;
}
