/** What the set-up files use of the runners, which load them and supply these modules. */
declare module 'vitest' {
  export interface TestContext {
    readonly task: { readonly name: string };
    readonly onTestFinished: (hook: () => Promise<void>, timeoutMs: number) => void;
  }
  /** Vitest has it since 4.1. */
  export const TestRunner:
    | {
        getCurrentSuite(): {
          on(
            name: 'aroundEach',
            hook: (runTest: () => Promise<void>, context: TestContext) => unknown,
          ): void;
        };
      }
    | undefined;
  export function inject(key: string): string;
  export function beforeAll(hook: () => void): void;
  export function beforeEach(
    hook: (context: TestContext) => Promise<void>,
    timeoutMs: number,
  ): void;
}

declare module '@jest/globals' {
  type AddHook = (hook: () => unknown, timeoutMs?: number) => void;
  export const beforeAll: AddHook, beforeEach: AddHook, afterEach: AddHook, afterAll: AddHook;
  export const expect: { getState(): { currentTestName?: string } };
}
