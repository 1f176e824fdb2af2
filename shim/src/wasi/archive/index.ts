/** The layer for nodes that mount an archive. */
export { HttpSource } from '../../disk/archive/http-source.ts';
export { openArchive } from '../../disk/archive/open-archive.ts';
export { openParts } from '../../disk/archive/split-source.ts';
