/** Runs the components of `backtab setup`. builder/setup adds those that only a checkout has. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ToolError } from '../errors.ts';
import { withLock } from './lock.ts';
import { Steps } from './steps.ts';
import { absent, canInstall, hasCommand, installPackages } from './system-packages.ts';

/** Something that set-up installs. Both functions return quickly when it is installed. */
export interface Component {
  /** Returns the Debian packages to install. It may start downloads, with {@link Steps.once}. */
  readonly needs?: (steps: Steps) => readonly string[] | Promise<readonly string[]>;
  /** Runs when the packages of all components are installed. */
  readonly install?: (steps: Steps) => Promise<void>;
}

/** One browser is enough to run programs, so a user who cannot install another is not asked to. */
function browsers(packages: string): string[] {
  const { BACKTAB_CHROMIUM = '', BACKTAB_FIREFOX = '' } = process.env;
  const others = 'chromium chromium-browser google-chrome microsoft-edge firefox-esr firefox';
  const hasOne = BACKTAB_CHROMIUM + BACKTAB_FIREFOX !== '' || others.split(' ').some(hasCommand);
  return hasOne && !canInstall() ? [] : absent(packages);
}

/** The components of a checkout and of an installed package alike, in the order of installation. */
export function commonComponents(npm: Component, toolchain: Component): Record<string, Component> {
  const chromium = 'chromium=/usr/bin/chromium';
  return {
    npm,
    toolchain,
    demo: { needs: () => browsers(chromium) },
    browsers: { needs: () => browsers(`${chromium} firefox-esr=/usr/bin/firefox-esr`) },
  };
}

/** The components that a command line stands for. */
export function wantedComponents(words: readonly string[]): string[] {
  return words.length === 0 || words.includes('demo') ? [...words, 'toolchain'] : [...words];
}

/** @throws ToolError if a component is unknown, or cannot be installed */
export async function setUp(
  root: string,
  toolchain: string,
  components: Record<string, Component>,
  wanted: readonly string[],
): Promise<void> {
  const names = Object.keys(components);
  const unknown = wanted.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    throw new ToolError(`setup knows no component '${unknown}'; there are ${names.join(', ')}`);
  }
  const chosen = Object.entries(components).filter(([name]) => wanted.includes(name));
  mkdirSync(join(toolchain, 'stamps'), { recursive: true });
  await withLock(join(toolchain, 'setup.pid'), async () => {
    const steps = new Steps(root, toolchain);
    try {
      const packages: string[] = [];
      for (const [, { needs }] of chosen) packages.push(...((await needs?.(steps)) ?? []));
      await installPackages(steps, [...new Set(packages)]);
      for (const [, { install }] of chosen) await install?.(steps);
    } finally {
      await steps.finish();
    }
  });
}
