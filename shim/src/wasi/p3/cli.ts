/** wasi:cli 0.3. */
import type { CliInterfaces, ErrorCode } from '../../generated/p3/cli.ts';
import type { World } from '../../generated/world.ts';
import { readFrom, writeTo, type Transfer } from './streams.ts';

const standardStream: Transfer<ErrorCode> = { errorOf: (error) => (error ? 'io' : 'pipe') };

/** Makes the interfaces of wasi:cli over those of 0.2. */
export function createCli(world: World): CliInterfaces {
  const environment = world['wasi:cli/environment'];
  return {
    'wasi:cli/environment': {
      getEnvironment: () => environment.getEnvironment(),
      getArguments: () => environment.getArguments(),
      // A program starts in the root unless it is told otherwise.
      getInitialCwd: () =>
        environment.initialCwd() === '/' ? undefined : environment.initialCwd(),
    },
    'wasi:cli/exit': world['wasi:cli/exit'],
    'wasi:cli/stdin': {
      readViaStream: () => readFrom(world['wasi:cli/stdin'].getStdin(), standardStream),
    },
    'wasi:cli/stdout': {
      writeViaStream: (data) => writeTo(data, world['wasi:cli/stdout'].getStdout(), standardStream),
    },
    'wasi:cli/stderr': {
      writeViaStream: (data) => writeTo(data, world['wasi:cli/stderr'].getStderr(), standardStream),
    },
    'wasi:cli/terminal-stdin': world['wasi:cli/terminal-stdin'],
    'wasi:cli/terminal-stdout': world['wasi:cli/terminal-stdout'],
    'wasi:cli/terminal-stderr': world['wasi:cli/terminal-stderr'],
  };
}
