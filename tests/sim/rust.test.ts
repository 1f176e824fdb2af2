import { rustExample } from '../support/languages.ts';
import { roundsSetting } from '../support/settings.ts';
import { testEngines } from './engines.ts';

const [files, sockets] = [rustExample('files'), rustExample('sockets')];

testEngines(
  {
    "Rust's files": { faults: ['threads', 'kill', 'power', 'clock'], nodes: [{ program: files }] },
    "Rust's sockets": {
      faults: ['threads', 'clock'],
      nodes: [
        { name: 'server', program: sockets, args: ['serve', '0.0.0.0:7'] },
        {
          ...{ program: sockets, args: ['ask', 'server:7', 'one', 'two', 'three'] },
          ...{ waitFor: ['server:7'], workload: true },
        },
      ],
    },
  },
  roundsSetting(4, 50),
);
