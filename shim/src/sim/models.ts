import { assertionsModel } from './assertions/index.ts';
import { Control } from './control/index.ts';
import { kernelModel } from './kernel-requests.ts';
import type { Model } from './model.ts';
import type { Run } from './run.ts';
import { threadsModel } from './threads/index.ts';

/** What creates the models of each run, in the order in which their hooks are called. */
export const models: readonly ((run: Run) => Model)[] = [
  kernelModel,
  threadsModel,
  assertionsModel,
  (run) => new Control(run),
];
