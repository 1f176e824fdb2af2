import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Example } from '../src/playground/project.ts';

function example(id: string, title: string, names: string[], nodes: string[]): Example {
  const read = (name: string): string =>
    readFileSync(join(import.meta.dirname, 'examples', id, name), 'utf8');
  const files = names.map((name) => ({ name, text: read(name) }));
  return { id, title, project: { files, nodes: nodes.join('\n') } };
}

/** The playground's examples. A first visit shows the first one. */
export function readExamples(): [Example, ...Example[]] {
  return [
    example('files', 'Files', ['notes.cc'], ['notes notes.cc']),
    example(
      'tcp',
      'TCP server and client',
      ['server.cc', 'client.cc'],
      ['server server.cc', 'client client.cc server 7000'],
    ),
    example('threads', 'Threads', ['primes.cc'], ['primes primes.cc']),
    example('race', 'A race to find', ['tickets.cc'], ['tickets tickets.cc']),
    example('web', 'Web server', ['web.cc'], ['web web.cc']),
    example(
      'counter',
      'Replicated counter',
      ['counter.cc'],
      ['n1 counter.cc n2 n3', 'n2 counter.cc n1 n3', 'n3 counter.cc n1 n2'],
    ),
  ];
}
