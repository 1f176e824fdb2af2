/** Runs calls.cc on Linux and in a tab. */
import { execFileSync } from 'node:child_process';
import type { BrowserName } from '../../cli/src/browsers.ts';
import { Tool } from '../../tests/e2e/support/tool.ts';
import { compileBoth } from '../support/build.ts';
import { ROUNDS, type Figures } from '../support/figures.ts';

/** The rows, by the program's argument. */
const operations = {
  fork: 'fork + exit + wait',
  spawn: 'posix_spawn + exit + wait',
  pipe: 'pipe round trip between processes',
};

/** Adds microseconds per operation to `figures`. */
export async function measureCalls(browser: BrowserName, figures: Figures): Promise<void> {
  const { native, wasm } = compileBoth('processes/calls');

  const tool = new Tool(browser);
  try {
    for (const [operation, what] of Object.entries(operations)) {
      for (let round = 0; round < ROUNDS; round++) {
        figures.add(what, 'Linux', Number(execFileSync(native, [operation], { encoding: 'utf8' })));
        const { stdout, stderr } = await tool.run([`--file=${wasm}=${wasm}`, wasm, operation]);
        process.stderr.write(stderr);
        figures.add(what, browser, Number(stdout));
      }
    }
  } finally {
    await tool.dispose();
  }
}
