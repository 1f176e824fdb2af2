/** What a visitor edits and shares: source files, and the nodes that run them. */
import { wordsOf } from '../run/words.ts';

export interface SourceFile {
  readonly name: string;
  readonly text: string;
}

export interface Project {
  readonly files: readonly SourceFile[];
  /** One node per line, as {@link parseNodes} reads it. */
  readonly nodes: string;
}

/** A project to start from. */
export interface Example {
  /** Names it in the page's URL. */
  readonly id: string;
  readonly title: string;
  readonly project: Project;
}

/** One line of {@link Project.nodes}. */
export interface NodeLine {
  readonly name: string;
  readonly source: SourceFile;
  readonly args: readonly string[];
}

/** Where the compiler has the files. Its messages and stack traces name them with this prefix. */
export const SOURCES = '/src/';

export const MAX_FILES = 20;
/** Each node has a worker and a terminal, and each pair has a checkbox. */
export const MAX_NODES = 7;

/** Whether a file is the source of a program, and not a header. */
export function isProgram(name: string): boolean {
  return /\.(c|cc|cpp)$/.test(name);
}

/** Why a new file cannot have this name; undefined if it can. */
export function fileNameProblem(name: string, others: readonly string[]): string | undefined {
  if (!/^\w[\w.-]{0,59}\.(c|cc|cpp|h|hpp)$/.test(name)) {
    return 'Use letters, digits, _ and -, and end the name with .cc, .cpp, .c, .h or .hpp.';
  }
  if (others.includes(name)) return `There is already a file ${name}.`;
  return others.length < MAX_FILES ? undefined : `A project has at most ${MAX_FILES} files.`;
}

/**
 * Reads a project's lines `NAME SOURCE ARGUMENT…`.
 *
 * @throws Error that says what is wrong with a line
 */
export function parseNodes({ files, nodes }: Project): NodeLine[] {
  const lines = nodes
    .split('\n')
    .map(wordsOf)
    .filter((words) => words.length > 0);
  if (lines.length === 0 || lines.length > MAX_NODES) {
    throw new Error(`List 1 to ${MAX_NODES} nodes, one per line, such as “main main.cc”.`);
  }
  return lines.map(([name = '', file, ...args], index) => {
    if (!/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name)) {
      throw new Error(
        `“${name}” is not a node name. Begin the line with a name of a-z, 0-9 and -.`,
      );
    }
    if (lines.findIndex(([other]) => other === name) !== index) {
      throw new Error(`Two nodes have the name ${name}. Rename one of them.`);
    }
    const programs = files.filter((each) => isProgram(each.name));
    const source = programs.find((each) => each.name === file);
    if (source === undefined) {
      const choices = programs.map((each) => each.name).join(', ') || 'add a .cc or .c file first';
      throw new Error(`The node ${name} needs a source file after its name: ${choices}.`);
    }
    return { name, source, args };
  });
}
