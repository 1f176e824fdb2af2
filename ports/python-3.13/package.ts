/** What the package has beyond `start.json`: images of `/usr` and `/bin`. */
import { dirname, join } from 'node:path';
import type { Start } from '../../cli/src/cluster.ts';
import { shellImage } from '../../release/servers/frozen-files.ts';
import type { PackageStart } from '../../release/servers/stage.ts';
import { gallery } from '../../builder/gallery.ts';

/** The start of `@backtab/python-3.13`. */
export async function packageStart(start: Start): Promise<PackageStart> {
  return {
    ...start,
    argv0: '/usr/bin/python3',
    images: { '/usr': join(dirname(start.program), 'usr.img'), '/bin': await shellImage() },
    compresses: true,
    used: ['sh', 'busybox'].map((name) => join(gallery, 'bin', name)),
    command: join(import.meta.dirname, 'command.ts'),
  };
}
