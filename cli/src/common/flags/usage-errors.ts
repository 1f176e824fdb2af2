import type { Command } from 'commander';
import { report } from '../output/report.ts';

/** The command line that shows a command's help. */
function helpFor(command: Command): string {
  return command.parent ? `${helpFor(command.parent)} ${command.name()}` : 'backtab help';
}

/** Turns commander's message into one line. */
function oneLine(text: string): string {
  return text
    .trimEnd()
    .replace(/^error: /, '')
    .replace(/\n\(Did you mean (.*)\)$/, '; did you mean $1')
    // The value of a misspelled option may be a password.
    .replace(/^(unknown option '(?:--[^=]*(?==)|-[^-])).*'/s, "$1'")
    // So may an argument whose option was forgotten.
    .replace(/^(too many arguments.*?)\. E(.*? but got \d+).*$/s, '$1: e$2')
    .replace(/^unknown command '(.*\.wasm)'$/, '$&; did you mean "backtab run $1"?');
}

/** Makes a command and its subcommands throw usage errors, and report them like all other errors. */
export function reportUsageErrors(command: Command): Command {
  command.exitOverride();
  command.configureOutput({
    outputError: (text) => report(`${oneLine(text)} (see "${helpFor(command)}")`),
  });
  for (const child of command.commands) reportUsageErrors(child);
  return command;
}
