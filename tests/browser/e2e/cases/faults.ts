import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import type { BrowserName } from '../../../../cli/src/browser/browsers.ts';
import type * as backtab from '../../../../shim/src/index.ts';
import { KillableBrowser, type TabProgram } from '../../../support/killable-browser.ts';

/** What C++ programs make of faults that another tab makes on purpose. */
export function testFaults(name: BrowserName): void {
  describe('faults made on purpose', () => {
    let browser: KillableBrowser;
    let control: Page;
    before(async () => {
      browser = await KillableBrowser.start(name);
      control = await browser.open();
      await control.evaluate(async (url) => {
        // cast: the package that the page serves is the one whose types are imported above.
        const { Faults } = (await import(url)) as typeof backtab;
        globalThis.faults = new Faults();
      }, '/shim/dist/index.js');
    });
    after(() => browser.stop());

    const run = (
      program: string,
      args: string[],
      options: Partial<backtab.SpawnOptions> = {},
    ): Promise<TabProgram> =>
      browser.run({
        program: `/build/wasm/tests/support/programs/${program}.wasm`,
        args,
        faults: true,
        ...options,
      });
    const records = (disk: string, ...args: string[]): Promise<TabProgram> =>
      run('records', args, { disk });
    /** Runs a program that no fault concerns, which gives those concerned time to show it. */
    const runAnother = async (): Promise<void> => {
      const { status } = await (await records('another', 'append', '/records', '20')).ended;
      assert.equal(status, 0);
    };
    const heal = (): Promise<void> => control.evaluate(() => globalThis.faults.heal());

    test('a program sees ENOSPC, and goes on when there is space', async () => {
      await control.evaluate(() => globalThis.faults.disk('small', { capacity: 20_000 }));
      const writer = await records('small', 'insist', '/records', '400');
      await writer.printed(/^ENOSPC\n/m);
      await heal();
      assert.equal((await writer.ended).status, 0);
      assert.match(writer.stdout, /^ENOSPC\nsynced \d+\n(synced \d+\n)*synced 400\n$/m);
      const { stdout } = await (await records('small', 'check', '/records')).ended;
      assert.equal(stdout, 'intact 400\n');
    });

    test('a program sees EIO; what was acknowledged before is there', async () => {
      const writer = await records('bad', 'append', '/records');
      await writer.printed(/^synced 10\n/m);
      await control.evaluate(() => globalThis.faults.disk('bad', { commitError: 1 }));
      const { status, reason, message, stdout, stderr } = await writer.ended;
      assert.match(stderr, /^(fsync|pwrite): I\/O error$/m);
      assert.deepEqual([status, reason], [125, 'error'], 'its last changes cannot be written');
      assert.match(message, /disk "default\/bad": a commit failed \(an injected error\)/);
      await heal();
      const check = await (await records('bad', 'check', '/records')).ended;
      const acknowledged = Number(/.*^synced (\d+)$/ms.exec(stdout)?.[1]);
      assert.ok(Number(/^intact (\d+)$/m.exec(check.stdout)?.[1]) >= acknowledged);
    });

    test('a commit that hangs holds up fsync, and then goes on', async () => {
      const writer = await records('stuck', 'append', '/records');
      await writer.printed(/^synced 10\n/m);
      await control.evaluate(() => globalThis.faults.disk('stuck', { hang: true }));
      await runAnother();
      const { stdout } = writer;
      await runAnother();
      assert.equal(writer.stdout, stdout);
      await heal();
      const synced = Number(/.*^synced (\d+)$/ms.exec(stdout)?.[1]);
      await writer.printed(new RegExp(`^synced ${synced + 10}$`, 'm'));
      await writer.kill('worker');
    });

    test('a cut link lets nothing through until it heals; others work', async () => {
      const server = await run('peer', ['serve', '7000', '2'], { name: 'server' });
      await server.printed(/^listening/m);
      await control.evaluate(() => globalThis.faults.cut('server', 'far'));
      const call = ['call', 'server', '7000', '100000'];
      const far = await run('peer', call, { name: 'far' });
      const near = await run('peer', call, { name: 'near' });
      assert.equal((await near.ended).stdout, 'sent 100000, back 100000\n');
      await server.printed(/^echoed/m);
      await runAnother();
      assert.equal(server.stdout, 'listening 7000\nechoed 100000\n');
      await heal();
      assert.equal((await far.ended).stdout, 'sent 100000, back 100000\n');
      assert.equal((await server.ended).status, 0);
    });

    test('no datagram of a busy node crosses a cut, even while the cut is renewed', async () => {
      const echo = await run('peer', ['datagrams', '7000'], { name: 'echo' });
      await echo.printed(/^bound/m);
      const crossed = await control.evaluate(async (url) => {
        // cast: the package that the page serves is the one whose types are imported above.
        const { network } = (await import(url)) as typeof backtab;
        const { faults } = globalThis;
        const crossed = { cut: 0, renewed: 0 };
        const members: backtab.Network[] = [];
        // Each round has its own client, whose link stays cut: a late answer would pass a healed one.
        for (let round = 0; round < 20; round++) {
          const name = `client${round}`;
          const member = network('default', { name });
          members.push(member);
          const socket = new member.UDPSocket({ remoteAddress: 'echo', remotePort: 7000 });
          const { readable, writable } = await socket.opened;
          const writer = writable.getWriter();
          const send = async (phase: string, count: number): Promise<void> => {
            const data = new TextEncoder().encode(phase);
            for (let sent = 0; sent < count; sent++) await writer.write({ data });
          };
          const answered = Promise.withResolvers<undefined>();
          const write = ({ data }: backtab.UDPMessage): void => {
            const phase = new TextDecoder().decode(data).split(' ')[1];
            if (phase === 'cut' || phase === 'renewed') crossed[phase]++;
            answered.resolve(undefined);
          };
          readable.pipeTo(new WritableStream({ write })).catch(() => undefined);
          // After 256 datagrams, a flow moves to a channel of its own.
          await send('open', round % 2 === 0 ? 1 : 600);
          await answered.promise;
          await send('open', 100);
          await faults.cutOneWay('echo', name);
          await send('cut', 100);
          // The first rounds test the cut alone.
          for (let turn = 0; round >= 10 && turn < 5; turn++) {
            const renewal = Promise.all([faults.heal('echo', name), faults.cut('echo', name)]);
            const progress = { isDone: false };
            void renewal.then(() => (progress.isDone = true));
            while (!progress.isDone) {
              await send('renewed', 5);
              await new Promise((resolve) => setTimeout(resolve));
            }
          }
        }
        await Promise.all(members.map((member) => member.leave()));
        return crossed;
      }, '/shim/dist/index.js');
      await echo.kill('worker');
      await heal();
      assert.deepEqual(crossed, { cut: 0, renewed: 0 });
    });
  });
}

declare global {
  /** The faults that the control page makes. */
  var faults: backtab.Faults;
}
