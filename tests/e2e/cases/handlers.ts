import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import type * as backtab from '../../../shim/src/index.ts';
import { handler, service } from '../../../shim/src/wasi/http/testing/programs.ts';
import type { Pages } from '../support/pages.ts';
import { PACKAGE } from '../support/spawned.ts';

/** wasi:http handlers in a page. */
export function testHandlers(pages: () => Pages): void {
  test('a page reaches handlers by fetch and by URL, and more exit than Chromium has memories', async () => {
    const page = await pages().open();
    const seen = await page.evaluate(
      async (url, programs) => {
        // cast: the package that the page serves is the one whose types are imported above.
        const { network, spawn } = (await import(url)) as typeof backtab;
        const nodes = Object.entries(programs).map(([name, bytes]) =>
          spawn({ program: new Uint8Array(bytes), network: 'handlers', name }),
        );
        const handlers = network('handlers');
        for (const name of Object.keys(programs)) await handlers.waitForListener(name, 80);
        const text = async (target: string, init?: RequestInit): Promise<string> =>
          (await handlers.fetch(`http://${target}`, init)).text();
        const failures = new Set<string>();
        for (let count = 0; count < 140; count++) failures.add(await text('backend/quit'));
        const frame = document.body.appendChild(document.createElement('iframe'));
        frame.src = await handlers.url('backend', 80);
        await new Promise((resolve) => (frame.onload = resolve));
        const texts = [
          ...failures,
          await text('backend/echo', { method: 'POST', body: new Blob(['streamed']).stream() }),
          await text('service/proxy'),
          frame.contentDocument?.body.textContent,
        ];
        for (const node of nodes) node.kill('SIGTERM');
        const exits = await Promise.all(nodes.map(({ exited }) => exited));
        return [...texts, ...exits.map(({ status }) => status)];
      },
      PACKAGE,
      { backend: [...(await handler())], service: [...(await service())] },
    );
    const exited = 'The handler exited with status 1 without a response.\n';
    assert.deepEqual(seen, [exited, 'streamed', '1111\n', '1111\n', 0, 0]);
    await page.close();
  });

  test("without a gateway, a handler reaches a listed server by the browser's fetch", async (context) => {
    const server = createServer(({ url }, response) => {
      if (url !== '/closed') response.setHeader('access-control-allow-origin', '*');
      if (url === '/moved') response.writeHead(302, { location: '/' });
      response.end('from outside');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    context.after(() => server.close().closeAllConnections());
    const address = server.address();
    assert(typeof address === 'object');
    const authority = `127.0.0.1:${address?.port}`;
    const page = await pages().open();
    const answers: string[] = [];
    for (const path of ['/', '/closed', '/moved']) {
      answers.push(
        await page.evaluate(
          async (url, bytes, allowed) => {
            // cast: as above.
            const { network, spawn } = (await import(url)) as typeof backtab;
            const name = `proxy-${crypto.randomUUID()}`;
            const node = spawn({ program: new Uint8Array(bytes), name, connect: [allowed] });
            await network().waitForListener(name, 80);
            const text = await (await network().fetch(`http://${name}/proxy`)).text();
            node.kill();
            return text;
          },
          PACKAGE,
          [...(await service(authority, path))],
          authority,
        ),
      );
    }
    assert.equal(answers[0], 'from outside');
    assert.match(answers[1] ?? '', /must be reachable and allow this page by CORS/);
    assert.match(answers[2] ?? '', /redirects, and the browser's fetch hides where to/);
    await page.close();
  });
}
