/** The options that choose a browser and its profile, or Node.js in its place. */
import { Option, type Command } from 'commander';
import { browserNames } from './browsers.ts';
import { parseTrace } from '../common/flags/options.ts';
import { runtimeNames, settleRuntime } from './runtime.ts';

/** Adds the options that choose the profile in which a command finds disks and running nodes. */
export function addProfileOptions(
  command: Command,
  fallback = 'the one in ~/.local/share/backtab',
): void {
  command
    .option(
      '--profile <dir>',
      `browser profile, which holds disks and networks (default: ${fallback})`,
    )
    .addOption(
      new Option(
        '--browser <browser>',
        'chromium (also Chrome and Edge) or firefox (default: chromium if it is installed)',
      ).choices(browserNames),
    );
}

/** Adds `--runtime`, which is settled before the command's action sees it. */
export function addRuntimeOption(command: Command): void {
  command
    .addOption(
      new Option(
        '--runtime <runtime>',
        'browser (the default); node, which needs Node.js 26 and no browser, and has disks of its own; or auto, which is node where that works',
      ).choices(runtimeNames),
    )
    .hook('preAction', () => settleRuntime(command.opts()));
}

/** Adds the options of commands that start nodes. */
export function addBrowserOptions(command: Command): void {
  addRuntimeOption(command);
  addProfileOptions(
    command,
    'the one in ~/.local/share/backtab if a disk or fault injection is used, otherwise a temporary one',
  );
  command
    .option('--headful', 'show the browser window')
    .addOption(
      new Option(
        '--trace [packages]',
        'log each system call to standard error, like strace; --trace=filesystem,sockets logs the WASI calls of those packages',
      ).argParser(parseTrace),
    );
}
