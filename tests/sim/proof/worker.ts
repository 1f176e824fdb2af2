/** A thread of `make sim-proof`. It answers each seed with its run, and its number of power losses. */
import { parentPort, workerData } from 'node:worker_threads';
import { simulation, type SimEvent } from '../../../shim/src/sim/index.ts';
import { scenarios } from './scenarios.ts';

const scenario = scenarios.find(({ name }) => name === workerData);
if (scenario === undefined || parentPort === null) throw new Error('main.ts starts this thread');
const port = parentPort;
const sim = await simulation(await scenario.options());
port.on('message', (seed: number) => {
  let powerLosses = 0;
  const onevent = ({ type, text }: SimEvent): void => {
    if (type === 'exit' && text === 'power loss') powerLosses++;
  };
  void sim
    .run(seed, { isQuick: true, onevent })
    .then((run) => port.postMessage([run, powerLosses]));
});
