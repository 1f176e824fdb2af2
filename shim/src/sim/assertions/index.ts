/** Takes the assertions of programs, from a file that no fault can reach. */
import { Trap } from '../../abi/errors.ts';
import { openDevices } from '../../wasi/filesystem/devices.ts';
import type { Volume } from '../../worker/mounts.ts';
import type { Life, Model } from '../model.ts';
import { judge } from './assertion.ts';
import { LineReader } from './lines.ts';

const DIRECTORY = '/dev/antithesis';
const FILE = 'sdk.jsonl';

/** Tells the file from those of the node's other mounts. */
const MOUNT_ID = 0xffff;

/** Gives each node the file, and the variables that name it. */
export function assertionsModel(): Model {
  return {
    start(life) {
      life.env['ANTITHESIS_OUTPUT_DIR'] = DIRECTORY;
      life.env['ANTITHESIS_SDK_LOCAL_OUTPUT'] = `${DIRECTORY}/${FILE}`;
      life.mounts.push({ path: DIRECTORY, volume: outputDirectory(life) });
    },
  };
}

function outputDirectory({ node, host }: Life): Volume {
  const reader = new LineReader({
    assertion(assertion) {
      const { hit, type, condition, message } = assertion;
      const outcome = type === 'reachability' ? 'reached' : `${type}, is ${condition}`;
      if (hit) node.record('assertion', `${message}: ${outcome}`);
      // The trap stops the threads here, so that the report has their stacks at this moment.
      if (!judge(node, assertion)) throw new Trap('an assertion has failed');
    },
    problem: (text) => node.run.fail(node, text),
  });
  const file = { name: FILE, fill: undefined, take: (bytes: Uint8Array) => reader.write(bytes) };
  return {
    openRoot: () => openDevices(host, MOUNT_ID, [file]),
    targetOf: () => undefined,
    write(path) {
      throw new Error(`${DIRECTORY}${path} belongs to the simulator; put the file elsewhere`);
    },
    read: () => [],
    close: () => undefined,
  };
}
