/** Finds and configures the user's LLDB. */
import { ToolError } from '../../../../builder/errors.ts';
import { isExecutable, outputOf } from '../../../../builder/executables.ts';
import { thisPlatform } from '../../../../builder/platform.ts';

/** The first version that reads the locations of WebAssembly's variables. */
const OLDEST_LLDB = 22;

/** @throws ToolError if there is none that is new enough */
export function findLldb(): string {
  const chosen = process.env['BACKTAB_LLDB'];
  const names = [...Array.from({ length: 10 }, (_, i) => `lldb-${OLDEST_LLDB + i}`), 'lldb'];
  const paths = chosen
    ? [chosen]
    : names.flatMap((name) => thisPlatform().commandPlaces(name)).filter(isExecutable);
  const found = paths.find((path) => {
    const version =
      /lldb-(\d+)$/.exec(chosen ? '' : path) ??
      /version (\d+)/.exec(outputOf([path, '--version']) ?? '');
    return Number(version?.[1]) >= OLDEST_LLDB;
  });
  if (found !== undefined) return found;
  const cause = chosen ? `, which BACKTAB_LLDB=${chosen} is not` : '';
  throw new ToolError(
    `--debug needs LLDB ${OLDEST_LLDB} or newer${cause}; install it (on Debian: apt-get install lldb-${OLDEST_LLDB}), or set BACKTAB_LLDB to its path`,
  );
}

/** The commands that connect LLDB to the stub. */
export function connectCommands(host: string, port: number): string {
  // Symbol files have zeros for instructions, which a disassembler would show as `unreachable`.
  return `plugin disable disassembler
settings set target.use-fast-stepping false
settings set stop-disassembly-display never
settings set plugin.process.gdb-remote.packet-timeout 60
process connect --plugin gdb-remote connect://${host}:${port}
`;
}
