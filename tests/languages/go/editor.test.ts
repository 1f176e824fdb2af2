/** The real gopls, with the settings of the guide. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root, toolchain } from '../../../builder/checkout.ts';
import { scratchModule } from './support.ts';

test('gopls selects the files that backtab builds', (context) => {
  const guide = readFileSync(join(root, 'docs/guide/go.md'), 'utf8');
  // cast: gopls fails below with other settings.
  const settings = JSON.parse(/```json\n([^`]*)/.exec(guide)?.[1] ?? '') as {
    env: object;
    buildFlags: string[];
  };
  const ours = 'linux && riscv64 && purego && noasm && !cgo';
  const project = scratchModule(context, {
    'main.go': 'package main\nvar _ = place\nfunc main() {}',
    'ours.go': `//go:build ${ours}\n\npackage main\nconst place = 1`,
    'other.go': `//go:build !(${ours})\n\npackage main\nconst place = 2`,
  });
  assert.equal(project.go('list -f {{.GoFiles}}'), '[main.go ours.go]\n');
  project.env['XDG_CONFIG_HOME'] = project.env['GOPLSCACHE'] = join(project.folder, '../gopls');
  project.nativeGo('telemetry off');
  const definition = (variables: object): string =>
    execFileSync(join(toolchain, 'gopls/usr/bin/gopls'), ['definition', 'main.go:2:9'], {
      cwd: project.folder,
      env: { ...project.env, ...variables },
      encoding: 'utf8',
    });
  assert.match(definition({}), /other\.go:4/);
  assert.match(
    definition({ ...settings.env, GOFLAGS: settings.buildFlags.join(' ') }),
    /ours\.go:4/,
  );
});
