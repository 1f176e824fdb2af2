import { devNull } from 'node:os';
import { homeDirectory } from '../../nodejs/home.ts';

/** What `~` stands for. For a user without a home directory, it has no files. */
export const home = (): string => homeDirectory() ?? devNull;
