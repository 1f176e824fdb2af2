import { test } from 'node:test';
import { runScript } from './support.ts';

test('a timeout at any stage of a start rejects it, and the process can exit', () => {
  runScript(new URL('timeout-stages.ts', import.meta.url));
});
