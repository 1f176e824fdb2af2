/** What pages leave to their readers: what has to be there for a block, and what they then see. */
import type { Block } from './blocks.ts';
import { cli } from './steps/cli.ts';
import type { Step, Steps } from './steps/common.ts';
import { examples } from './steps/examples.ts';
import { findABug } from './steps/find-a-bug.ts';
import { httpHandlers } from './steps/http-handlers.ts';
import { interfaces } from './steps/interfaces.ts';
import { internals } from './steps/internals.ts';
import { languages } from './steps/languages.ts';
import { machines } from './steps/machines.ts';
import { outside } from './steps/outside.ts';
import { raftd } from './steps/raftd.ts';
import { raftdBackup } from './steps/raftd-backup.ts';
import { simulation } from './steps/simulation.ts';
import { start } from './steps/start.ts';
import { troubleshooting } from './steps/troubleshooting.ts';
import { tutorial } from './steps/tutorial.ts';

export const steps: Steps = {
  ...cli,
  ...examples,
  ...findABug,
  ...httpHandlers,
  ...interfaces,
  ...internals,
  ...languages,
  ...machines,
  ...outside,
  ...raftd,
  ...raftdBackup,
  ...simulation,
  ...start,
  ...troubleshooting,
  ...tutorial,
};

export const stepOf = ({ page, text }: Block, among = steps): Step | undefined =>
  Object.entries(among[page] ?? {}).find(([beginning]) => text.startsWith(beginning))?.[1];
