/** Runs the long commands of packing without blocking the event loop, which other builds share. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { ToolError } from '../../builder/errors.ts';

/** Runs a program with this process's output. @throws ToolError if it fails */
export async function runVisibly(program: string, args: readonly string[]): Promise<void> {
  const child = spawn(program, args, { stdio: 'inherit' });
  await once(child, 'exit');
  if (child.exitCode !== 0)
    throw new ToolError(`${[program, ...args].join(' ')} has failed; its output is above`);
}
