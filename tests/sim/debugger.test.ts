/** `backtab sim --debug` with the real LLDB, and CPU profiles. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { suite, test } from 'node:test';
import { assumption } from '../support/assumption.ts';
import { findLldb } from '../../cli/src/sim/debug/lldb.ts';
import { scratch, start, startInTerminal, startProcess, tool } from '../../cli/tests/built-tool.ts';
import { at, build, converse, type Exchange } from './debugged/lldb.ts';
import { buildRace } from './races/build.ts';

const [PLAIN, REWRITTEN] = ['-g -O0', '-g -O0 -fsimulation -DFORKS'];
const SEED = ['--seed', '1'];
const CALM = [...SEED, '--faults', 'none'];

function hashIn(output: string): string {
  return /hash (\w{16})/.exec(output)?.[1] ?? assert.fail(output);
}

async function hashOf(args: string[], env = {}): Promise<string> {
  return hashIn((await start(['sim', '--no-save', ...args], env).result).out);
}

for (const flags of [REWRITTEN, PLAIN]) {
  const name = assumption(
    `V8's inspector shows steps, variables and the failure in an unchanged run (${flags})`,
    'cli/src/sim/debug/engine.ts',
  );
  test(name, async () => {
    const args = [await build(flags), 'assert', ...SEED];
    const overFork: Exchange[] = [
      ['next', at('fork')],
      ['next', 'process 42', at('forked')],
      ['p child', '43'],
      ['next', at('wait')],
    ];
    const output = converse(args, 1, [
      [`b ${at('first')}`],
      ['continue', 'breakpoint 1.1', at('first')],
      ['step', 'amount=42, share=0.5', at('deposit')],
      ['p *account', '"Alice"', 'balance = 10', 'rate = 0.25'],
      ['p *account->next', '"Bob"', '5000000000'],
      ['next', at('add')],
      ['expression deposits = 9'],
      ['p deposits + savings.balance', '5000000001'],
      ['finish', at('first')],
      ['next', at('second')],
      ['next', at('third')],
      ['step', 'depth=3', at('fee')],
      ['next', at('recurse')],
      ['next', 'depth=3', at('recursed')],
      ['finish', at('third')],
      ...(flags === REWRITTEN ? overFork : []),
      ['continue', 'amount=100', at('assert')],
      ['bt all', at('overdraw'), 'argc=2', at('fail'), at('lock')],
      [`thread select ${flags === REWRITTEN ? '-t 4' : 2}`],
      ['up', at('lock')],
      ['p number + own', '154'],
      ['continue', 'exited with status = 1'],
    ]);
    assert.equal(hashIn(output), await hashOf(args));
  });
}

suite('further sessions, and profiles', () => {
  for (const flags of ['-g -O2', '-gdwarf-5 -O2 -fsimulation -DFORKS']) {
    test(`${flags}: each frame has its own variables`, async () => {
      converse([await build(flags), 'assert', ...SEED], 1, [
        ['breakpoint set -n Fee -c "depth == 1"'],
        ['continue', 'Fee(depth=1)'],
        ['bt', 'depth=1', 'depth=2', 'depth=3', at('third')],
        ['finish', 'depth=2'],
        ['next', at('recursed')],
        ['p rest', '2'],
        ['continue', 'amount=100', at('assert')],
        ['up 2', at('fail')],
        ['frame variable', 'balance = 152', 'amount = 42', 'fee = 7'],
        ['continue', 'exited'],
      ]);
    });
  }

  const failures = [
    ...[PLAIN, REWRITTEN].flatMap((flags) =>
      ['exit', 'signal', 'deadlock'].map((how) => [flags, how] as const),
    ),
    [PLAIN, 'divide'],
    [REWRITTEN, 'null'],
    [`${PLAIN} -fno-preempt-loops`, 'spin'],
  ] as const;

  for (const [flags, how] of failures) {
    test(`${flags}: it stops at the failure "${how}"`, async () => {
      converse([await build(flags), how, ...CALM, '--watchdog', '0.5'], 1, [
        ['continue', `how="${how}"`, at(how === 'deadlock' ? 'join' : how)],
        ['p account->balance + deposits', '53'],
        ['continue', 'exited with status = 1'],
      ]);
    });
  }

  test('disassembly fails, and the session goes on', async () => {
    const dialog: Exchange[] = [
      [`b ${at('first')}`],
      ['continue', at('first')],
      ['disassemble'],
      ['disassemble --name Deposit'],
      ['x/4i $pc'],
      ['stepi', at('first')],
      ['step', 'amount=42', at('deposit')],
      ['bt', at('deposit'), at('first')],
      ['p account->balance', '10'],
    ];
    const errors = /(error: Unable to find Disassembler.*\n){2}/i;
    const output = converse([await build(PLAIN), 'assert', ...SEED], 1, dialog, {}, errors);
    assert.doesNotMatch(output, /unreachable/);
  });

  test('a child that crashes has its own memory', async () => {
    converse([await build(REWRITTEN), 'pass', 'divide', ...SEED], 0, [
      [`b ${at('fail')}`],
      ['continue', 'process 43', at('divide')],
      ['p deposits', '50'],
      ['continue', 'process 42', at('fail')],
      ['p deposits', ' 1\n'],
    ]);
  });

  test('the run goes on after a stack overflow', async () => {
    converse([await build(PLAIN, 'overflow.c'), ...CALM], 1, [
      ['continue', at('endless', 'overflow.c')],
      ['continue', 'exited with status = 1'],
    ]);
  });

  test('the run goes on after a stack overflow in a child', async () => {
    converse([await build('-g -fsimulation -DFORKS', 'overflow.c'), ...CALM], 1, [
      ['continue', at('endless', 'overflow.c')],
      ['continue', at('parent', 'overflow.c')],
      ['continue', 'exited with status = 1'],
    ]);
  });

  test('the temporary directory can have any name', async () => {
    const TMPDIR = join(scratch, 'O\'Neill "é" `a` $b & c');
    mkdirSync(TMPDIR);
    converse([await build(PLAIN), 'divide', ...CALM], 1, [['continue', at('divide')]], { TMPDIR });
  });

  test('a replay that differs and an LLDB that fails are reported', async () => {
    const [saved, BACKTAB_LLDB] = [join(scratch, 'changed.json'), join(scratch, 'broken-lldb')];
    const { out } = await start(['sim', await build(PLAIN), 'exit', ...CALM, '--save', saved])
      .result;
    writeFileSync(saved, readFileSync(saved, 'utf8').replace(hashIn(out), '0'.repeat(16)));
    writeFileSync(BACKTAB_LLDB, '#!/bin/sh\necho lldb version 22\n', { mode: 0o755 });
    const run = start(['sim', '--debug', saved], { BACKTAB_LLDB });
    run.process.stdin?.end();
    const { status, err } = await run.result;
    assert.match(err, /differs from the saved run[^]*ended before it connected/);
    assert.equal(status, 125);
  });

  test('a deadlock stops once in each process', async () => {
    converse([await build(REWRITTEN), 'pass', 'deadlock', ...CALM], 1, [
      ['continue', 'process 42', at('wait')],
      ['p deposits', ' 1\n'],
      ['continue', 'process 43', at('join')],
      ['p deposits', '50'],
    ]);
  });

  const renewal = assumption(
    'setting a breakpoint again applies it to a thread that has waited',
    'cli/src/sim/debug/engine.ts',
  );
  test(renewal, async () => {
    converse([await build(PLAIN), 'deadlock', ...CALM], 1, [
      ['b Lock'],
      ['continue', 'thread 2'],
      [`b ${at('join')}`],
      ['continue', 'breakpoint 2.1', at('join')],
    ]);
  });

  for (const flags of [PLAIN, '-g -O2 -fsimulation']) {
    test(`${flags}: C++ has methods, containers, exceptions and assertions`, async () => {
      const line = (comment: string): string => at(comment, 'shapes.cc');
      const program = await build(flags, 'shapes.cc');
      converse([program, ...SEED], 1, [
        [`tbreak ${line('virtual')}`],
        ['continue', line('virtual')],
        ['step', 'geometry::Polygon::Side', 'index=1'],
        ['p *this', '"triangle"', 'size=3', '[2] = 5'],
        [`b ${line('caught')}`],
        ['continue', line('caught')],
        ['continue', 'a square'],
        ['bt', line('always')],
      ]);
      converse([program, 'uncaught', ...SEED], 1, [
        ['continue', line('throw')],
        ['bt', 'index=7'],
      ]);
    });
  }

  test('a failure file of a cluster stops in the failed node, or in a chosen one', async () => {
    const [cluster, saved] = [join(scratch, 'cluster.json'), join(scratch, 'saved.json')];
    const program = await build(PLAIN);
    const nodes = [
      { name: 'idle', program, args: ['sleep', 'more'] },
      { name: 'client', program, args: ['assert'], workload: true },
    ];
    writeFileSync(cluster, JSON.stringify({ nodes }));
    await start(['sim', cluster, ...CALM, '--save', saved]).result;
    const output = converse([saved], 1, [
      ['tbreak Deposit'],
      ['continue', 'amount=42'],
      ['continue', at('assert')],
      ['continue'],
    ]);
    assert.equal(hashIn(output), await hashOf([saved]));
    converse([saved, '--debug-node', 'idle'], 1, [
      ['b Deposit'],
      ['continue', 'amount=63'],
      ['continue', 'client: ', 'how="sleep"', at('sleep')],
    ]);
  });

  test(
    'Ctrl-C in a terminal stops the program, and not the tool',
    { timeout: 90_000 },
    async (t) => {
      const run = startInTerminal(
        `TERM=dumb exec "$NODE" "$TOOL" sim ${await build(PLAIN)} sleep --debug ${CALM.join(' ')}`,
        200,
        'pipe',
      );
      t.after(() => run.process.kill());
      const dialog = [
        ['(lldb)', 'continue\n'],
        ['Alice 42', '\u0003'],
        [/SIGINT[^]*bank\.c/, 'kill\n'],
        ['exited', 'quit\n'],
      ] as const;
      for (const [prompt, keys] of dialog) {
        await run.said(prompt);
        run.process.stdin?.write(keys);
      }
      assert.equal((await run.result).status, 0);
    },
  );

  test('--debug-wait serves an LLDB that the user starts, on 127.0.0.1', async () => {
    const run = start(['sim', await build(PLAIN), 'divide', '--debug-wait', ...CALM]);
    let said = '';
    run.process.stderr?.on('data', (data: string) => (said += data));
    await run.said(/command source .*\n/, 'err');
    const [command = '', path = ''] = /command source "(.*)"/.exec(said) ?? [];
    const port = Number(/:(\d+)\n/.exec(readFileSync(path, 'utf8'))?.[1]).toString(16);
    const sockets = readFileSync('/proc/net/tcp', 'utf8');
    const { stdout } = spawnSync(findLldb(), ['--batch', '-o', command, '-o', 'continue'], {
      encoding: 'utf8',
    });
    assert.match(sockets, new RegExp(`0100007F:0*${port} 0+:0+ 0A`, 'i'));
    assert(stdout.includes(at('divide')), stdout);
    assert.equal((await run.result).status, 1);
  });

  test('what cannot be debugged is refused with a remedy', async () => {
    const program = await build(PLAIN);
    for (const [args, message, env] of [
      [[program], /add --seed/],
      [[program, ...SEED, '--debug-node', 'other'], /no node named "other"/],
      [[await build('-O0'), ...SEED], /with -g/],
      [[program, ...SEED], /needs LLDB 22.*true is not/, { BACKTAB_LLDB: '/bin/true' }],
      [[program, ...SEED, '--json', 'report.json'], /cannot be used with/],
    ] as const) {
      const { status, err } = await start(['sim', '--debug', ...args, 'pass'], env).result;
      assert.match(err, message);
      assert.equal(status, 125);
    }
  });

  test('a CPU profile has the names of functions, and leaves the hash', async () => {
    const program = await build(REWRITTEN);
    const outputs = [];
    for (const command of [
      ['sim', ...SEED],
      ['run', '--runtime', 'node'],
    ]) {
      const directory = join(scratch, `profile of ${command[0]}`);
      const NODE_OPTIONS = `--cpu-prof --cpu-prof-dir="${directory}"`;
      // The machine's Node.js may be 20, which refuses these flags in NODE_OPTIONS.
      const args = [tool, ...command, program, 'compute'];
      outputs.push((await startProcess(process.execPath, args, { NODE_OPTIONS }).result).out);
      const profiles = readdirSync(directory).map((name) => readFileSync(join(directory, name)));
      assert(
        profiles.some((text) => text.includes('"functionName":"Compute"')),
        command.join(' '),
      );
    }
    assert.equal(hashIn(outputs.join()), await hashOf([program, 'compute', ...SEED]));
  });

  test('a program in another folder has the same hash', async () => {
    const program = await build(REWRITTEN);
    const moved = join(scratch, 'elsewhere', basename(program));
    mkdirSync(join(scratch, 'elsewhere'));
    copyFileSync(program, moved);
    assert.equal(await hashOf([moved, 'pass', ...SEED]), await hashOf([program, 'pass', ...SEED]));
  });

  test("--debug follows the server that a workload's verdict names", async () => {
    const [program = '', cluster = '', saved = ''] = ['store.wasm', 'pair.json', 'stale.json'].map(
      (name) => join(scratch, name),
    );
    writeFileSync(program, await buildRace('http-store.c', '-g'));
    const nodes = [
      { name: 'a', program, args: ['replica'] },
      { name: 'n1', program },
      { name: 'n2', program, args: ['stale follower'] },
    ];
    writeFileSync(cluster, JSON.stringify({ nodes }));
    const { out } = await start([
      'sim',
      cluster,
      '--workload=http://n1,n2/kv#writes=20',
      '--seeds=1',
      '--faults=none',
      '--save',
      saved,
    ]).result;
    assert.match(out, /n2 {2}a read returns no value.*Add --debug/s);
    assert.match(converse([saved], 1, [['continue'], ['continue']]), / n2`/);
  });
});
