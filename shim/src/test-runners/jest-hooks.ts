/** The first of `setupFilesAfterEnv` that `forJest` adds. */
import { afterAll, afterEach, beforeAll, beforeEach, expect } from '@jest/globals';
import { SetUpCheck } from './set-up-check.ts';
import { currentFile, RESET_TIMEOUT_MS } from './test-file.ts';

/** What is used of a test or a `describe` block of jest-circus. */
interface Entry {
  readonly name: string;
  readonly concurrent?: boolean;
  readonly mode?: string;
  readonly children?: readonly Entry[];
  readonly hooks?: { readonly fn: unknown }[];
}

// Without servers this throws, so that none of the file's own hooks runs.
const file = currentFile();
SetUpCheck.current()?.beginHooks(beforeAll);

/** No public interface has a file's tests and hooks. Only warnings depend on them. */
const stateKey = Object.getOwnPropertySymbols(globalThis).find(
  ({ description }) => description === 'JEST_STATE_SYMBOL',
);
// cast: the state of jest-circus.
const state = stateKey && (Reflect.get(globalThis, stateKey) as { rootDescribeBlock?: Entry });
const root = state?.rootDescribeBlock;

function concurrentIn({ name, concurrent, mode, children = [] }: Entry): string[] {
  if (mode === 'skip') return [];
  return concurrent ? [name] : children.flatMap(concurrentIn);
}

/** Jest calls no hook for concurrent tests, so they share the data of the test before them. */
let concurrent: string | undefined;

async function reportOverlap(): Promise<void> {
  if (concurrent !== undefined) await file.request({ type: 'overlap', test: concurrent });
}

const endTest = (): Promise<unknown> => file.request({ type: 'end' });

beforeEach(async () => {
  await reportOverlap();
  await file.request({ type: 'reset', test: expect.getState().currentTestName });
}, RESET_TIMEOUT_MS);

if (root !== undefined) {
  afterEach(endTest, RESET_TIMEOUT_MS);
  afterAll(reportOverlap, RESET_TIMEOUT_MS);
  beforeAll(() => {
    [, concurrent] = concurrentIn(root);
    // What the file's own `afterEach` writes belongs to the test.
    root.hooks?.sort((one, other) => Number(one.fn === endTest) - Number(other.fn === endTest));
  });
}
