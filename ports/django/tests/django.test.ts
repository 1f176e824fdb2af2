/** The application as a visitor uses it, from its bundle on a host without special headers. */
import assert from 'node:assert/strict';
import { globSync, statSync } from 'node:fs';
import { after, before, suite, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { assumption } from '../../../tests/support/assumption.ts';
import { browserNames } from '../../../cli/src/browser/browsers.ts';
import { Visitor, type BundleTab } from '../../../tests/support/visitor.ts';
import { root } from '../../../builder/checkout.ts';
import { bundleOf } from '../../../site/applications.ts';

const site = bundleOf(root, 'django');
const VIEWS = 'app/postcards/views.py';

for (const browser of browserNames) {
  suite(`Django in ${browser}`, () => {
    let visitor: Visitor;
    let tab: BundleTab;
    before(async () => {
      visitor = await Visitor.start(browser, site);
      tab = await visitor.visit(/Greetings from WebAssembly/);
    });
    after(() => visitor[Symbol.asyncDispose]());

    const painted = (): Promise<unknown> =>
      tab.page.waitForFunction(() => frames[0]?.document.images[0]?.naturalWidth === 420, {
        polling: 50,
        timeout: 180_000,
      });
    const send = async (message: string): Promise<void> => {
      await tab.submit({ message });
      await tab.shows(new RegExp(message));
    };

    test('the worker paints a new postcard, and a script likes it with the CSRF cookie', async () => {
      await send('Grüße <b> 🙂');
      await painted();
      await tab.printed('worker', /Job OK/);
      await tab.click('[data-url]');
      await tab.shows(/🙂\s+1\s/);
      await tab.printed('nginx', /POST \/7\/like 200/);
    });

    test('both Python nodes have one checkpoint, of its inputs and its memory', async () => {
      const count = async (): Promise<number> =>
        (await (await caches.open('backtab/checkpoints')).keys()).length;
      assert.equal(await tab.page.evaluate(count), 2);
    });

    if (browser === 'chromium') {
      test(
        assumption(
          'Chromium stores the code of Python and PostgreSQL after their ballast has run',
          'cli/src/bundle/page/compiler.ts',
        ),
        { timeout: 180_000 },
        async (t) => {
          // That is where an entry of Cache Storage has its code. The ballast alone has 1.2 MB.
          const stored = (): string[] =>
            globSync(`${visitor.profile}/**/CacheStorage/**/*_1`).filter(
              (path) => (statSync(path, { throwIfNoEntry: false })?.size ?? 0) > 1.5e6,
            );
          while (stored().length < 2) await delay(200, undefined, { signal: t.signal });
        },
      );
    }

    test('the admin site signs in, and has its styles', async () => {
      await tab.go('/admin/postcards/postcard/');
      await tab.submit({ username: 'admin', password: 'admin' });
      await tab.shows(/7 postcards/);
      assert.equal(
        await tab.evaluate((page) => page.eval('django.jQuery.fn.jquery') as string),
        '3.6.1',
      );
      await tab.go('/');
    });

    test('without PostgreSQL there is an error page, which recovers by itself', async () => {
      await tab.shows(/Grüße/);
      await tab.kill('postgres');
      await tab.reaches('postgres', 'exited');
      await tab.go('/');
      await tab.shows(/PostgreSQL is down/);
      await tab.start('postgres');
      await tab.shows(/🙂\s+1\s/);
    });

    test('the queue works again after Redis and the worker were killed', async () => {
      await tab.kill('redis');
      await tab.kill('worker');
      // The postcard must wait for Redis, as it does right after the first page.
      await tab.printed('redis', /restarting/);
      await send('After the kills');
      await tab.printed('redis', /restarting[^]*Ready to accept/);
      await painted();
    });

    test('an edited view is served', async () => {
      await tab.edit(VIEWS, (text) => text.replace('Postcards from a tab', 'My own heading'));
      await tab.shows(/My own heading/);
    });

    test('a syntax error is shown with its line, also at the next visit, and can be fixed', async () => {
      await tab.edit(VIEWS, (text) => text.replace('is_valid():', 'is_valid()'));
      const error = /SyntaxError[^]*expected ':' \(views\.py, line 19\)/;
      await tab.shows(error);
      await visitor.killBrowser();
      tab = await visitor.visit(error);
      await tab.edit(VIEWS, (text) => text.replace('is_valid()', 'is_valid():'));
      await tab.shows(/My own heading/);
    });

    test('the postcards have survived the kill of the browser', async () => {
      await tab.shows(/After the kills[^]*🙂\s+1\s/);
      await painted();
    });

    test('Reset undoes the postcards and the edit, and deletes the checkpoints', async () => {
      await tab.page.evaluate(async () =>
        (await caches.open('backtab/checkpoints')).put('marker', new Response('')),
      );
      await tab.reset();
      assert.doesNotMatch(await tab.shows(/Postcards from a tab/), /Grüße/);
      assert.equal(await tab.page.evaluate(async () => !(await caches.match('marker'))), true);
      assert.equal(await tab.page.$('#problem:not([hidden])'), null);
    });
  });
}
