/** What a bundle does for its servers before their turn: it starts their workers, and compiles their programs. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, suite, test } from 'node:test';
import { backtabCommand } from '../../release/installed.ts';
import { ServerProject } from '../../release/servers/packed.ts';
import { Visitor, type BundleTab } from '../../tests/support/visitor.ts';

suite('a bundle in Chromium', () => {
  const project = new ServerProject();
  let visitor: Visitor;

  before(async () => {
    for (const name of ['redis', 'nginx']) await project.install(name);
    const nodes = [
      { name: 'db', server: 'redis' },
      { name: 'web', server: 'nginx', options: { site: { 'index.html': 'Up' } }, waitFor: ['db'] },
    ];
    const cwd = project.directory;
    writeFileSync(join(cwd, 'stack.json'), JSON.stringify({ open: 'web:80', nodes }));
    execFileSync(process.execPath, [backtabCommand, 'bundle', 'stack.json', 'site'], { cwd });
    visitor = await Visitor.start('chromium', join(cwd, 'site'));
  });
  after(async () => {
    await visitor[Symbol.asyncDispose]();
    project[Symbol.dispose]();
  });

  /** Shows the site in a page that has first run a function. */
  async function visitAfter(change: () => unknown): Promise<BundleTab> {
    const tab = await visitor.visit(/Up/);
    await tab.page.evaluateOnNewDocument(change);
    await tab.page.reload();
    await tab.shows(/Up/);
    return tab;
  }

  test('a server that waits for another has its only worker from the beginning', async () => {
    const { page } = await visitAfter(() => {
      const started: string[] = [];
      Object.assign(globalThis, { started });
      globalThis.Worker = class extends Worker {
        constructor(url: string | URL, options?: WorkerOptions) {
          super(url, options);
          const isEarly = document.querySelector('[data-state="running"]') === null;
          if (options?.name) started.push(`${options.name} ${isEarly ? 'early' : 'late'}`);
        }
      };
    });
    assert.deepEqual(await page.evaluate('started'), ['db early', 'web early']);
    await page.close();
  });

  test("a server runs the page's module, without reading its program", async () => {
    const { page } = await visitAfter(() => {
      const create = URL.createObjectURL.bind(URL);
      const revoked: string[] = [];
      Object.assign(globalThis, { revoked });
      URL.createObjectURL = (file: Blob) => {
        const url = create(file);
        // Only the program of Redis is that large.
        if (file.size > 2.5e6) {
          URL.revokeObjectURL(url);
          revoked.push(url);
        }
        return url;
      };
    });
    assert.equal(await page.evaluate('revoked.length'), 1, 'the program was made unreadable');
    await page.close();
  });

  test('a server compiles its program itself if the cache refuses that', async () => {
    const { page } = await visitAfter(() => {
      Cache.prototype.put = () => {
        Object.assign(globalThis, { wasRefused: true });
        return Promise.reject(new Error('full'));
      };
      Cache.prototype.match = async function (this: Cache, request) {
        await this.delete(request);
        return undefined;
      };
    });
    assert.equal(await page.evaluate('globalThis.wasRefused'), true);
    await page.close();
  });
});
