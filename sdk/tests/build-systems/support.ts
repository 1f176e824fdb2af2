/** Small projects, and the ways to run CMake on them. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import {
  root,
  runOk,
  runProgram,
  temporaryDirectory,
  type ToolResult,
} from '../../../tests/support/sdk.ts';

/** The environment from conda-forge. */
export const newest = join(root, '.toolchain/build-systems');

/** Links to Debian's commands. Tests that do not set up `build-systems` take any CMake. */
const debians = join(root, '.toolchain/debian-cmake');

/** A way to run CMake. */
export interface Setup {
  readonly name: string;
  readonly isNew: boolean;
  readonly isWrapped: boolean;
  readonly generator: string;
}

/** Both versions, through the wrapper and with the toolchain file alone. */
export const setups: Setup[] = [true, false].flatMap((isNew) =>
  [true, false].map((isWrapped) => ({
    name: `${isNew ? 'newest' : "Debian's"} CMake, ${isWrapped ? 'wrapper' : 'toolchain file'}`,
    isNew,
    isWrapped,
    generator: isNew || isWrapped ? 'Ninja' : 'Unix Makefiles',
  })),
);

/** The start of a project with the newest policies. */
export const heading = (languages: string): string =>
  `cmake_minimum_required(VERSION 3.20...4.4)\nproject(sample ${languages})\n`;

/** Files in a temporary directory. */
export class Project {
  readonly cwd: string;
  readonly env: Record<string, string | undefined>;

  constructor(t: TestContext, files: Record<string, string>, isNew = false) {
    assert.ok(!isNew || existsSync(newest), 'run sdk/setup.sh build-systems');
    this.cwd = temporaryDirectory(t);
    this.env = {
      PATH: `${isNew ? `${newest}/bin` : debians}:${process.env['PATH'] ?? ''}`,
      BACKTAB_PREFIX: this.path('prefix'),
      CMAKE_BUILD_PARALLEL_LEVEL: '1',
      MAKEFLAGS: undefined,
    };
    this.write(files);
  }

  path(name: string): string {
    return join(this.cwd, name);
  }

  write(files: Record<string, string>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(this.path(name)), { recursive: true });
      writeFileSync(this.path(name), `${text}\n`);
    }
  }

  run(command: string, ...args: string[]): Promise<ToolResult> {
    return runOk(command, args, this);
  }

  /** Configures and builds `source` in its folder `build`, without a warning. */
  async build(setup: Setup, source: string, ...options: string[]): Promise<string> {
    const args = ['-G', setup.generator, '-S', source, '-B', `${source}/build`, ...options];
    const { stdout, stderr } = setup.isWrapped
      ? await this.run(join(root, 'backtab'), 'cmake', ...args)
      : await this.run('cmake', '--toolchain', join(root, 'sdk/cmake/backtab.cmake'), ...args);
    assert.equal(stderr, '');
    const built = await this.run('cmake', '--build', `${source}/build`);
    assert.doesNotMatch(built.stdout + built.stderr, /warning/);
    return stdout;
  }

  async outputOf(program: string): Promise<string> {
    return (await runProgram(this.path(`${program}.wasm`))).stdout;
  }
}

/** C or C++ with a constructor that prints a word. */
export const announces = (word: string): string =>
  `#include <stdio.h>\n__attribute__((constructor)) static void start(void) { printf("${word} "); }\n`;
