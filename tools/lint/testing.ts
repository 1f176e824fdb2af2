import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

const root = resolve(import.meta.dirname, '../..');

/**
 * Runs oxlint with the project's configuration on files, given as their lines by path.
 *
 * @returns the lines of each file that have a finding with this text
 */
export function refusedLines(
  files: Readonly<Record<string, readonly string[]>>,
  text: string,
): Record<string, string[]> {
  const project = mkdtempSync(join(tmpdir(), 'backtab-lint-'));
  try {
    for (const path of ['oxlint.config.ts', 'package.json', 'tools/lint'])
      cpSync(join(root, path), join(project, path), { recursive: true });
    symlinkSync(join(root, 'node_modules'), join(project, 'node_modules'));
    for (const [file, lines] of Object.entries(files)) {
      mkdirSync(dirname(join(project, file)), { recursive: true });
      writeFileSync(join(project, file), lines.join('\n'));
    }
    const oxlint = [
      join(root, 'node_modules/oxlint/bin/oxlint'),
      '--format',
      'agent',
      ...Object.keys(files),
    ];
    const { stdout } = spawnSync(process.execPath, oxlint, { cwd: project, encoding: 'utf8' });
    const findings = stdout.split('\n').filter((finding) => finding.includes(text));
    return Object.fromEntries(
      Object.entries(files).map(([file, lines]) => [
        file,
        lines.filter((_, index) =>
          findings.some((finding) => finding.startsWith(`${file}:${index + 1}:`)),
        ),
      ]),
    );
  } finally {
    rmSync(project, { recursive: true });
  }
}
