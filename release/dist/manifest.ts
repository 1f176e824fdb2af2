/** What the packages of a release say about the versions that they work with. */
import { sdkName } from '../../builder/toolchain/sdk-package.ts';
import manifest from '../../package.json' with { type: 'json' };

/** The version of every package. */
export const { version } = manifest;

/** The fields `version`, `engines` and `peerDependencies` of a package's manifest. */
export function versionFields(kind: 'tool' | 'sdk' | 'server'): {
  version: string;
  peerDependencies: object;
} {
  const { engines } = manifest;
  const fields = {
    tool: {
      engines,
      peerDependencies: { [sdkName]: version },
      // A page that only runs programs needs no compiler.
      peerDependenciesMeta: { [sdkName]: { optional: true } },
    },
    sdk: { engines, peerDependencies: { backtab: version } },
    server: {
      engines,
      // Servers share a network only if they share one copy of the runtime. Later runtimes keep its
      // exports, and before 1.0.0 a caret would exclude the next release.
      peerDependencies: { backtab: `>=${version}` },
    },
  };
  return { version, ...fields[kind] };
}
