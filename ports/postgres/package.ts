/** What the packages of PostgreSQL have in place of start.sh: `/usr`, and a data directory that is ready. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { packTar } from 'modern-tar';
import type { Start } from '../../cli/src/cluster.ts';
import { diskAfter, frozenFile } from '../../servers/frozen-files.ts';
import type { PackageStart } from '../../servers/stage.ts';
import { frozenDisks } from '../../shim/src/nodejs/index.ts';

const PROGRAM = '/usr/bin/postgres';

/** @param start - The start of the cluster files, whose script runs `initdb`. */
export async function postgresStart(start: Start, major: number): Promise<PackageStart> {
  const source = (path: string): string => {
    const file = start.file.find(({ guest }) => guest === path);
    if (file === undefined) throw new Error(`start.json has no file ${path}`);
    return file.host;
  };
  const unpack = (tar: Uint8Array) =>
    frozenDisks.unpack(undefined, new Blob([new Uint8Array(tar)]).stream(), '/');
  // `@backtab/postgres` has always had one, for `archive_command` and `COPY ... PROGRAM`.
  const hasShell = major === 15;
  const shell = hasShell ? start.file.filter(({ guest }) => guest.startsWith('/bin/')) : [];
  const shellTar = (): Promise<Uint8Array> =>
    packTar(
      shell.map(({ guest, host }) => {
        const body = readFileSync(host);
        return { header: { name: basename(guest), size: body.length, mode: 0o755 }, body };
      }),
    );
  const hosts = (files: Start['file']): string[] => files.map(({ host }) => host);
  // `@backtab/postgres` keeps the locale C of its first release. The later ones have that of the Docker image.
  const env = { LOCALE: major === 15 ? 'C' : 'en_US.utf8' };
  const initdb = { ...start, env, args: [...start.args, '--create'] };
  const tar = source('/usr/data.tar');
  const usr = () => unpack(readFileSync(tar));
  return {
    program: source(PROGRAM),
    argv0: PROGRAM,
    args: [],
    env: { PATH: '/usr/bin:/bin', PG_MAJOR: String(major) },
    tmp: start.tmp,
    file: [],
    // The server finds its other files by this one, and never runs it.
    texts: { [PROGRAM]: '#!/bin/sh\nexit 126\n' },
    disks: {
      data: await frozenFile(hosts(start.file), initdb, async () =>
        diskAfter(initdb, { '/usr': await usr() }),
      ),
      '/usr': await frozenFile([tar], 'usr', usr),
      ...(hasShell && {
        '/bin': await frozenFile(hosts(shell), 'bin', async () => await unpack(await shellTar())),
      }),
    },
    used: hosts(shell),
    command: join(import.meta.dirname, 'command.ts'),
  };
}

/** The start of `@backtab/postgres`. */
export const packageStart = (start: Start): Promise<PackageStart> => postgresStart(start, 15);
