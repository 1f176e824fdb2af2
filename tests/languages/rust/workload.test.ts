import { test } from 'node:test';
import { checkExample, copyExample } from '../../sim/scripted/example.ts';
import { CargoProject } from './project.ts';

test('a workload in Rust injects a fault, and finds a lost write', async (t) => {
  const folder = copyExample(t);
  await checkExample(folder, new CargoProject(folder).release('workload'));
});
