/** What the set-up files use of the runners, which load them and supply these modules. */
declare module 'vitest' {
  /** Vitest has it since 4.1. */
  export const TestRunner:
    | {
        getCurrentSuite(): {
          on(name: 'aroundEach', hook: (runTest: () => Promise<void>) => unknown): void;
        };
      }
    | undefined;
  export function inject(key: string): string;
  export function beforeEach(
    hook: (context: { onTestFinished: (hook: () => void) => void }) => Promise<void>,
    timeoutMs: number,
  ): void;
}

declare module '@jest/globals' {
  export function beforeEach(hook: () => Promise<unknown>, timeoutMs: number): void;
}
