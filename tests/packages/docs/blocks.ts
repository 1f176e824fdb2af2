import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

/** A fenced block of a Markdown page. */
export interface Block {
  /** Its page's path, and the line of its fence. */
  readonly page: string;
  readonly line: number;
  /** The first word behind the fence; empty for figures and layouts of bytes. */
  readonly language: string;
  /** The second one: the file that the page's reader makes of the block. */
  readonly file: string | undefined;
  readonly text: string;
}

const fenced = /^```(\S*)(?: +(\S+))?\n(.*?)^```$/gms;

/** The fenced blocks of a page, in order. */
export function blocksOf(page: string, markdown = readFileSync(page, 'utf8')): Block[] {
  return [...markdown.matchAll(fenced)].map(
    ({ index, 1: language = '', 2: file, 3: text = '' }) => ({
      page,
      line: markdown.slice(0, index).split('\n').length,
      language,
      file,
      text,
    }),
  );
}

/** The one block of a page that begins so. */
export function blockOf(page: string, beginning: string): Block {
  const [block, ...more] = blocksOf(page).filter(({ text }) => text.startsWith(beginning));
  assert(block && more.length === 0, `${page} has one block that begins with ${beginning}`);
  return block;
}
