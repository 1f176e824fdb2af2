import { join } from 'node:path';
import { test } from 'node:test';
import { checkExample, copyExample } from '../../sim/scripted/example.ts';
import { GoProject } from './support.ts';

test('a workload in Go injects a fault, and finds a lost write', async (t) => {
  const folder = copyExample(t);
  new GoProject(folder).go('build -o workload.wasm workload.go');
  await checkExample(folder, join(folder, 'workload.wasm'));
});
