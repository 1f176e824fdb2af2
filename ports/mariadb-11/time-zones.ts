/** What a start needs for named time zones, beyond the tables of a new data directory. */
import {
  absolute,
  binary,
  textOf,
  userFiles,
  type ServerOptions,
  type Storage,
} from 'backtab/server';
import { assets } from '../shared/assets.ts';

const ZONEINFO = '/usr/share/zoneinfo';

/** The size of an Aria table with one page of rows, which is too little for all names. */
const ONE_PAGE_TABLE = 16384;

function resource(name: string): URL {
  const url = assets.resources[name];
  if (url === undefined) throw new Error(`the package has no file ${name}`);
  return url;
}

/** Statements for `init_file` that add the zones to a data directory of version 0.1, or `''` if it needs none. */
export async function missingZonesOf(directory: string, storage: Storage): Promise<string> {
  const names = (await storage.read(`${directory}/mysql/time_zone_name.MAD`)) ?? '';
  if (names.length > ONE_PAGE_TABLE || !textOf(names).includes('Etc/UTC')) return '';
  const url = userFiles.locate(resource('zone-tables.bin'));
  return textOf(await binary.decompress(await userFiles.readWhole(url, 'check the URL')));
}

/** The images for the variable `TZ`. Without its file, the C library knows only a zone's present rule. */
export async function zoneImagesOf(
  { env, files }: ServerOptions,
  storage: Storage,
): Promise<Record<string, URL>> {
  const zone = env?.['TZ'];
  const hasOwn = Object.keys(files ?? {}).some((path) => absolute(path).startsWith(ZONEINFO));
  if (zone === undefined || hasOwn || !storage.isOnRootDisk(ZONEINFO)) return {};
  const name = zone.replace(/^:/, '');
  const isGiven = await storage.exists(name.startsWith('/') ? name : `${ZONEINFO}/${name}`);
  return isGiven ? {} : { [ZONEINFO]: resource('zoneinfo.img') };
}
