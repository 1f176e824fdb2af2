/** The steps of the pages for contributors. */
import { prints, type Steps } from './common.ts';

export const internals: Steps = {
  'docs/internals/contributing.md': { 'build/native/raft-core': prints(/PASSED +\] [1-9]/) },
  'docs/internals/disks.md': { './backtab cc': prints(/write\("10001\\n", 48894\) = 6/) },
  'docs/internals/network.md': {
    // The page shows only the client's calls.
    'int fd = socket(': async (shell, text) => {
      const headers = '#include <netinet/in.h>\n#include <unistd.h>';
      const start = 'void talk(struct sockaddr_in address) { char buffer[5];';
      shell.write('client.c', `${headers}\n${start}\n${text}}\n`);
      await shell.run('./backtab cc -Werror -c client.c');
    },
  },
  'docs/internals/simulator.md': {
    './backtab cc': prints(/not linearizable[^]*undoes rename \/count\.new to \/count/),
    './backtab sim counter.seed-1.json': prints(/^seed 1 failed .* 1 fault, hash/m),
  },
};
