/** `backtab doctor`: what this machine has for compiling and running programs, and what it lacks. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runtimeProblem } from '../../../shim/src/nodejs/index.ts';
import {
  browserAdvice,
  browserEnvironment,
  browserNames,
  browserSnap,
  browserTitle,
  findBrowser,
  oldestVersion,
  type BrowserName,
} from '../browser/browsers.ts';
import { ToolError } from '../../../builder/errors.ts';
import { outputOf } from '../../../builder/executables.ts';
import { defaultBrowser } from '../browser/paths.ts';
import { thisPlatform } from '../../../builder/platform.ts';
import { findGo } from '../../../builder/go/installation.ts';
import { findRust } from '../../../builder/rust/compiler.ts';
import { checkToolchain } from '../../../builder/toolchain/prebuilt.ts';
import { expectsSdk, findSdk, sdkIsMissing } from '../../../builder/toolchain/sdk-package.ts';
import {
  isTestedGo,
  isTestedLlvm,
  isTestedRust,
} from '../../../builder/toolchain/tested-versions.ts';
import { chooseLlvm, wasmLlvmDirectory } from '../../../builder/toolchain/wasm-llvm.ts';

interface Finding {
  readonly subject: string;
  readonly works: boolean;
  readonly text: string;
}

/** @param check returns what it has found, or throws a ToolError with cause and remedy */
function finding(subject: string, check: () => string): Finding {
  try {
    return { subject, works: true, text: check() };
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    return { subject, works: false, text: error.message };
  }
}

/** What follows a compiler. An untested one is usable, since it has to pass a check first. */
const remark = (isTested: boolean): string =>
  isTested ? '' : '; this version is untested, so backtab runs check programs before it uses it';

function checkNode(): string {
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
  if (major === 20 ? minor < 19 : major < 20) {
    throw new ToolError(`${process.version} is too old; install Node.js 26`);
  }
  return `${process.version} (${process.execPath})`;
}

function checkNodeRuntime(root: string): string {
  // In a checkout, the tool switches to the Node.js that set-up has chosen.
  const own = outputOf([join(root, 'node_modules/.bin/node'), '-p', 'process.versions.node']);
  const problem = runtimeProblem() && runtimeProblem(own);
  if (problem !== undefined) throw new ToolError(problem);
  return '"backtab run --runtime node" runs programs without a browser';
}

function checkCompiler(root: string, toolchain: string): string {
  const isCheckout = existsSync(join(root, 'package-lock.json'));
  const setUp = `run ${isCheckout ? './backtab' : 'npx backtab'} setup`;
  const file = join(toolchain, 'driver.conf');
  if (!existsSync(file)) {
    if (isCheckout || findSdk(root) === undefined) {
      throw new ToolError(expectsSdk(root) ? sdkIsMissing : `not set up; ${setUp}`);
    }
    const llvm = chooseLlvm(root, toolchain, thisPlatform());
    throw new ToolError(
      `not set up; ${setUp}, which will use clang ${llvm.version} (${llvm.tools.clang})${remark(isTestedLlvm(llvm))}`,
    );
  }
  if (!isCheckout) checkToolchain(root, toolchain);
  const configuration = readFileSync(file, 'utf8');
  const [clang = '', linker = ''] = ['clang', 'linker'].map(
    (key) => new RegExp(`^${key}=(.*)$`, 'm').exec(configuration)?.[1],
  );
  const version = outputOf([clang, '-dumpversion']);
  const banner = outputOf([linker, '--version']);
  if (version === undefined || !banner)
    throw new ToolError(`${version === undefined ? clang : linker} no longer runs; ${setUp}`);
  const linkerVersion = /LLD ([\d.]+)/.exec(banner)?.[1] ?? '';
  // Set-up accepts only one build of LLVM as WebAssembly, whose tools report another version.
  const isTested =
    clang.startsWith(join(toolchain, wasmLlvmDirectory)) ||
    isTestedLlvm({ version, linkerVersion });
  const other = isTested || linkerVersion === version ? '' : ` and wasm-ld ${linkerVersion}`;
  return `clang ${version} (${clang})${other}, with the toolchain in ${toolchain}${remark(isTested)}`;
}

function checkRust(): string {
  const rust = findRust();
  return `${rust.version}, for "backtab cargo"${remark(isTestedRust(rust))}`;
}

function checkGo(): string {
  const go = findGo();
  return `${go.version}, for "backtab go"${remark(isTestedGo(go))}`;
}

function checkBrowser(browser: BrowserName): string {
  const executable = findBrowser(browser, process.env);
  const said =
    outputOf(
      thisPlatform().browserVersionCommand(executable),
      browserEnvironment(executable, process.env),
    ) ?? '';
  const [version, major] = /(\d+)\.[\d.]+/.exec(said) ?? [];
  if (version === undefined) {
    throw new ToolError(`${executable} does not start; run it with --version to see why`);
  }
  if (Number(major) < oldestVersion(browser)) {
    throw new ToolError(`${version} (${executable}) is too old; ${browserAdvice(browser)}`);
  }
  const notes = [
    ...(browserSnap(browser, process.env) === undefined ? [] : ['a snap']),
    ...(browser === defaultBrowser() ? ['the default'] : []),
  ];
  return [`${version} (${executable})`, ...notes].join(', ');
}

/**
 * Prints the report.
 *
 * @param root the checkout, or the directory of the package `backtab`
 * @returns the exit status: 0 if programs can be compiled and run, or else 1
 */
export function doctor(root: string, toolchain: string): number {
  const node = finding('Node.js', checkNode);
  const compiler = finding('Compiler', () => checkCompiler(root, toolchain));
  const rust = finding('Rust', checkRust);
  const go = finding('Go', checkGo);
  const browsers = browserNames.map((name) =>
    finding(browserTitle(name), () => checkBrowser(name)),
  );
  const runtimes = [...browsers, finding('Node runtime', () => checkNodeRuntime(root))];
  for (const { subject, works, text } of [node, compiler, ...runtimes, rust, go]) {
    console.log(`${(works ? 'ok' : 'no').padEnd(4)}${subject.padEnd(14)}${text}`);
  }
  const compiles = node.works && compiler.works;
  const runs = node.works && runtimes.some(({ works }) => works);
  const can = (is: boolean): string => (is ? 'can' : 'cannot');
  console.log(`\nThis machine ${can(compiles)} compile programs, and ${can(runs)} run them.`);
  return compiles && runs ? 0 : 1;
}
