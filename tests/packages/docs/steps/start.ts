/** The steps of the README and the pages on the APIs and libraries. */
import {
  hello,
  joined,
  prints,
  seedsPassed,
  serveNats,
  servesTheRest,
  type Steps,
} from './common.ts';

export const start: Steps = {
  'README.md': {
    // Other tests run the demo, and this one is among the tests.
    'make demo': () => Promise.resolve(),
    './backtab c++ -std=c++23 -O2 examples/http': async (shell, text) => {
      const [compile = '', ...rest] = text.split('\n');
      await shell.run(compile);
      await servesTheRest(/is at port 80/, /^## Run your own server$/m)(shell, rest.join('\n'));
    },
    './backtab c++ -std=c++23 -O2 examples/hello': prints(seedsPassed(200)),
    './backtab cargo': servesTheRest(/listening/, hello),
    './backtab up': servesTheRest(undefined, hello),
  },
  'docs/guide/nodejs.md': { './backtab run': prints(/Runs on this disk: 1$/m) },
  'docs/guide/processes.md': { './backtab cc': prints(/^total: 6$/m) },
  'docs/guide/raft.md': { 'g++ -std=c++23': prints(/^1: hello\n2: hello\n3: hello\n$/) },
  'docs/reference/tool-api.md': {
    'node check.mjs': prints(/^nodes\[0\]\.disk: expected a name \(1 to 63 characters/),
    'node echo.mjs': async (shell, text) => {
      await serveNats(shell);
      await shell.serve(text, /^echo listens at 10\./);
      const join = './backtab join --nats tls://nats.example --network demo --forward 7:echo:7';
      await shell.serve(join, joined);
      await shell.run('exec 3<>/dev/tcp/127.0.0.1/7; echo hello >&3; head -n 1 <&3', hello);
    },
  },
};
