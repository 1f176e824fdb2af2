/** A tab that runs resident.c, and counts its workers. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Page } from 'puppeteer-core';
import type { Pages } from '../../support/pages.ts';
import { drivers, root, runOk } from '../../support/sdk.ts';
import { PACKAGE } from '../../support/spawned.ts';

/** Builds resident.c, and returns the program's path for pages. */
export async function build(name: string, ...flags: string[]): Promise<string> {
  // Not in build/tests, where a new file would make a release repeat the tests that have passed.
  const path = `/build/workers/${name}-${process.pid}.wasm`;
  mkdirSync(join(root, 'build/workers'), { recursive: true });
  const source = join(import.meta.dirname, 'resident.c');
  await runOk(drivers.cc, ['-O2', ...flags, source, '-o', join(root, path)]);
  return path;
}

/**
 * Opens a tab for the rest of a test. Its page has `backtab`, the names of all workers so far in `made`, and
 * those that are not terminated in `alive`. `start(options)` resolves to a node and its first line.
 */
export async function openTab(t: TestContext, pages: Pages, program: string): Promise<Page> {
  const page = await pages.open();
  t.after(() => page.close());
  await page.evaluate(`(async () => {
    made = [];
    alive = new Set();
    Worker = class extends Worker {
      constructor(url, options) { super(url, options); made.push(options.name); alive.add(this); }
      terminate() { alive.delete(this); super.terminate(); }
    };
    backtab = await import('${PACKAGE}');
    start = async (options) => {
      const node = backtab.spawn({ program: '${program}', ...options });
      const { value } = await node.stdout.getReader().read();
      return { node, line: new TextDecoder().decode(value).trim() };
    };
    finish = async ({ node, line }) => {
      await node.stdin.close().catch(() => {});
      return { ...(await node.exited), line };
    };
  })()`);
  return page;
}

/** Runs a node to its end. */
export function runIn(
  page: Page,
  options: object = {},
): Promise<{ status: number; message?: string; line: string }> {
  // cast: what `finish` returns.
  return page.evaluate(`start(${JSON.stringify(options)}).then(finish)`) as ReturnType<
    typeof runIn
  >;
}

/** Returns the URL of a worker that runs `patch` after the package's script. */
export function patchedWorker(page: Page, patch: string): Promise<string> {
  return page.evaluate((code) => {
    const script = `import '${origin}/shim/dist/worker.js'; ${code}`;
    return URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  }, patch);
}
