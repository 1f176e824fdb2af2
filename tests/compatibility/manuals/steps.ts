/** The steps for blocks that only released manuals have, by the path that their page has today. */
import { preview1Command } from '../../../shim/src/wasi/testing/programs.ts';
import type { Block } from '../../packages/docs/blocks.ts';
import { stepOf } from '../../packages/docs/steps.ts';
import {
  hello,
  prints,
  seedsPassed,
  servesAlone,
  type Step,
  type Steps,
} from '../../packages/docs/steps/common.ts';
import { buildAndServeRedis } from '../../packages/docs/steps/examples.ts';

export const releasedSteps: Steps = {
  'README.md': {
    './backtab c++ -std=c++20 -O2 examples/hello/hello.cc -o hello.wasm\n./backtab run': prints(
      /Runs on this disk: 1$[^]*Runs on this disk: 2$/m,
    ),
    './backtab sim': prints(seedsPassed(200)),
    // The first release also needed a pause here, as in a console, before the server and its disk existed.
    'import { openDisk, spawn }': (_, text, inPage) =>
      inPage(`import { network } from 'backtab';
        ${text.replace(/^const client/m, "await network('demo').waitForListener('server', 6379);\n$&")}
        if (files.length === 0) throw new Error('the disk is empty');`),
  },
  'docs/guide/disks.md': {
    './backtab disk ls': async (shell, text) => {
      shell.write('config', 'level=1\n');
      shell.write('old/data/log', 'first entry\n');
      shell.write('old/data/old/log', '');
      await shell.run('tar -c -C old data | ./backtab disk import mine');
      await shell.run(text, /^first entry$/m);
      await shell.run('cat data/log; ./backtab disk cat copy:/etc/config', /entry\nlevel=1$/m);
    },
    'import { listDisks': async (_, text, inPage) => {
      await inPage(`import { openDisk } from 'backtab';
        await openDisk('kv', { network: 'demo' }).write('/data/log', 'first entry');`);
      await inPage(`${text}
        const copied = await openDisk('copy').read('/etc/config');
        const both = await new Blob([log, copied]).text();
        if (both !== 'first entrylevel=1\\n') throw new Error(both);`);
    },
  },
  'docs/guide/gallery.md': {
    // Building every port takes hours, so this takes the form in the block's comment.
    'make gallery  ': (shell, text) =>
      buildAndServeRedis(shell, text.replace('make gallery', '$& PROGRAM=redis')),
  },
  'docs/guide/tutorial.md': {
    './backtab run --publish 8080:80 --disk': servesAlone(/^listening on port 80$/m),
  },
  'docs/reference/page-api.md': {
    'npx jco new': async (shell, text) => {
      shell.write('old.wasm', await preview1Command('hello'));
      await shell.run(`${text}./backtab run --runtime node component.wasm`, hello);
    },
  },
  'docs/reference/wasi-mapping.md': {
    'import { network }': (_, text, inPage) =>
      inPage(`import { spawn } from 'backtab';
        spawn({ program: '/kv-server.wasm', network: 'demo', name: 'server' });
        await network('demo').waitForListener('server', 6379);
        ${text}
        if (!nodes.some(({ name }) => name === 'server')) throw new Error(JSON.stringify(nodes));`),
  },
  'ports/leveldb/README.md': { 'sdk/fetch-debian-source.sh': prints(/Built target db_bench/) },
  'ports/lmdb/README.md': {
    'sdk/fetch-debian-source.sh': (shell, text) => shell.run(`${text}test -s ledger.wasm`),
  },
};

/** Finds a block in today's manual, which names a newer standard. The block still runs as it was released. */
export const inTodaysWords = (block: Block): Block => ({
  ...block,
  text: block.text.replaceAll('-std=c++20', '-std=c++23'),
});

export const releasedStepOf = (block: Block): Step | undefined =>
  stepOf(block, releasedSteps) ?? stepOf(inTodaysWords(block));
