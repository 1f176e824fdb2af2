/** The space on a disk, for which WASI 0.2 has no function. */
import type { MetadataHashValue } from '../../generated/filesystem.ts';
import type { Host } from '../../host/host.ts';

/** Where nobody limits what is stored: as many bytes as numbers here are exact for. */
const UNLIMITED = Number.MAX_SAFE_INTEGER;

/** The bytes that the browser gives this origin, and how many of them are free. */
export async function findSpace(host: Host): Promise<MetadataHashValue> {
  const { quota = UNLIMITED, usage = 0 } = await host.estimateStorage();
  return { lower: BigInt(quota), upper: BigInt(Math.max(0, quota - usage)) };
}
