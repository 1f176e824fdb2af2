/** Writes the servers' packages. */
import { join } from 'node:path';
import type { Recipe } from '../../builder/ports/recipe.ts';
import { stageNotices } from './notices.ts';
import { stageCode, stageTypes } from './stage.ts';

/** Builds each server, and writes its package `@backtab/NAME` to the folder NAME of a directory. */
export async function stageServers(directory: string, servers: readonly Recipe[]): Promise<void> {
  for (const server of servers) {
    const target = join(directory, server.name);
    await stageNotices(server, await stageCode(server, target), target);
  }
  if (servers.length > 0) stageTypes(directory, servers);
}
