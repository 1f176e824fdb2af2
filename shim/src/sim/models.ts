import { assertionsModel } from './assertions/index.ts';
import { kernelModel } from './kernel-requests.ts';
import type { Model, SimRun } from './model.ts';
import { threadsModel } from './threads/index.ts';

/** What creates the models of each run, in the order in which their hooks are called. */
export const models: readonly ((run: SimRun) => Model)[] = [
  kernelModel,
  threadsModel,
  assertionsModel,
];
