import {
  findNodeAtLocation,
  getNodeValue,
  parseTree,
  printParseErrorCode,
  type Node,
  type ParseError,
} from 'jsonc-parser';
import { JsonError, JsonValue, type JsonPath, type Reader } from '../json.ts';
import { ClusterError } from './error.ts';
import { keyHint } from '../spelling.ts';

/** Finding each one's line takes time that grows with the file. */
const MAX_REPEATED = 10;

/** A file of JSON, with comments and trailing commas, that knows where each of its values is. */
export class JsonFile {
  /** Its path or URL. Other paths are relative to it. */
  readonly location: string;
  readonly #name: string;
  readonly #text: string;
  readonly #root: Node;

  /**
   * @param name - What messages call the file.
   * @throws ClusterError with the line and the column, if it is not JSON.
   */
  constructor(text: string, location: string, name = location) {
    this.location = location;
    this.#name = name;
    this.#text = text;
    const errors: ParseError[] = [];
    let root;
    try {
      root = parseTree(text, errors, { allowTrailingComma: true });
    } catch {
      // The parser is recursive.
      throw this.#errorAt(0, 'its values are nested too deeply');
    }
    const [error] = errors;
    if (root === undefined || error !== undefined) {
      // Such as `PropertyNameExpected`. An empty file has no value either.
      const code = error === undefined ? 'ValueExpected' : printParseErrorCode(error.error);
      const problem = code.replace(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter}`).toLowerCase();
      const offset = error?.offset ?? 0;
      throw this.#errorAt(offset, `not JSON: ${problem}${syntaxHint(code, text.slice(offset))}`);
    }
    this.#root = root;
  }

  /** @throws ClusterError with the line, the column and the path of an invalid value. */
  read<T>(reader: Reader<T>): T {
    try {
      return reader(new JsonValue(getNodeValue(this.#root)));
    } catch (error) {
      if (!(error instanceof JsonError)) throw error;
      throw this.errorAt(error.path, error.message);
    }
  }

  /** Returns a message for each key whose value is lost, because its object has that key again. */
  repeatedKeys(): string[] {
    const messages: string[] = [];
    const pending = [this.#root];
    for (const { type, children = [] } of pending) {
      const offsets = new Map<unknown, number>();
      for (const child of children) {
        pending.push(child);
        if (type !== 'object') continue;
        const key: unknown = child.children?.[0]?.value;
        const earlier = offsets.get(key);
        offsets.set(key, child.offset);
        if (earlier === undefined || messages.length === MAX_REPEATED) continue;
        const problem = `this ${JSON.stringify(key)} is ignored, because the key appears again; merge the two`;
        messages.push(this.#errorAt(earlier, problem).message);
      }
    }
    return messages;
  }

  /** The number of elements of a list, which is 0 if it is absent. */
  lengthOf(path: JsonPath): number {
    return findNodeAtLocation(this.#root, [...path])?.children?.length ?? 0;
  }

  /** Returns an error about a value. The message gets the value's position and path. */
  error(path: JsonPath, problem: string): ClusterError {
    return this.errorAt(path, new JsonValue(undefined, path).error(problem).message);
  }

  /** Returns an error at the position of a value, or of the closest one around it if it is absent. */
  errorAt(path: JsonPath, message: string): ClusterError {
    const [, key, known] = /unknown key "(.*)" \(known: (.*)\)$/.exec(message) ?? [];
    const hint = key === undefined ? '' : keyHint(key, known?.split(', ') ?? []);
    for (let length = path.length; length > 0; length--) {
      const node = findNodeAtLocation(this.#root, path.slice(0, length));
      if (node === undefined) continue;
      const { offset } = node.parent?.type === 'property' ? node.parent : node;
      return this.#errorAt(offset, message + hint);
    }
    return this.#errorAt(this.#root.offset, message + hint);
  }

  #errorAt(offset: number, message: string): ClusterError {
    const lines = this.#text.slice(0, offset).split(/\r\n|\r|\n/);
    const column = (lines.at(-1) ?? '').length + 1;
    return new ClusterError(`${this.#name}:${lines.length}:${column}: ${message}`);
  }
}

/** The remedy for what other languages and word processors put into a file. */
function syntaxHint(code: string, rest: string): string {
  if (code === 'InvalidEscapeCharacter') return '; write "/" in paths, or "\\\\" for a backslash';
  if (code !== 'InvalidSymbol') return '';
  if (/^['‘’“”„]/.test(rest)) return '; put strings in straight double quotes';
  if (rest.startsWith('#')) return '; begin a comment with //';
  if (/^[\u00a0\u2000-\u200b\u202f\u3000\ufeff]/.test(rest))
    return '; replace this invisible character by a space';
  return /^[\w$-]+\s*:/.test(rest) ? '; put keys in double quotes' : '';
}
