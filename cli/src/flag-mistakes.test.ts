/** Each flag of each command takes a wrong value, or refuses it with a sentence of its own. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { InvalidArgumentError, type Command } from 'commander';
import { ToolError } from '../../builder/errors.ts';
import { commandLine } from './command-line.ts';

const allOf = (command: Command): Command[] => [command, ...command.commands.flatMap(allOf)];

const values = [
  '',
  'ten',
  '-1',
  '1.5',
  '1e99',
  'null',
  'undefined',
  '--disk',
  ':',
  '=',
  '/',
  'a b',
  '%',
];

test("no flag's value gives an error of the engine, or a number that is none", () => {
  const flags = allOf(commandLine(() => undefined)).flatMap((command) =>
    command.options.filter(
      (each) => each.parseArg !== undefined && (each.required || each.optional),
    ),
  );
  assert.ok(flags.length > 50);
  const faults = flags.flatMap((flag) =>
    values.flatMap((value) => {
      try {
        const parsed: unknown = flag.parseArg?.(value, flag.defaultValue);
        return [parsed].flat().some(Number.isNaN) ? `${flag.long} ${value}: NaN` : [];
      } catch (error) {
        const isOwn = error instanceof InvalidArgumentError || error instanceof ToolError;
        return isOwn ? [] : `${flag.long} ${value}: ${String(error)}`;
      }
    }),
  );
  assert.deepEqual(faults, []);
});
