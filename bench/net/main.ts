/**
 * The suite `net`: TCP between two C++ programs in two tabs and in one page, each beside the browser's
 * channel that carries it. `LONG=1` runs details.ts instead.
 */
import { browserTitle } from '../../cli/src/browser/browsers.ts';
import type { Pages } from '../../tests/support/pages.ts';
import { isLong } from '../../tests/support/settings.ts';
import { inBrowsers, mainBrowsers } from '../support/in-browsers.ts';
import { median } from '../support/report.ts';
import { report } from '../support/rows.ts';
import { compareWithBare, milliseconds, port } from './traffic.ts';

const measurements = [
  ['round-trips', 'HOST', port, milliseconds],
  ['bulk', 'HOST', port, milliseconds, '65536'],
];

/** In the order of `measurements`, each with its name among the figures of the bare channel. */
const works = [
  { what: 'TCP round trip of 1 B', unit: 'µs', figure: 'roundTrip' },
  { what: 'TCP throughput, writes of 64 KiB', unit: 'MB/s', figure: 'bulk' },
] as const;

async function measure(pages: Pages): Promise<void> {
  const [one, other] = [await pages.open(), await pages.open()];
  const placements = [
    {
      client: 'another tab',
      name: 'A bare `BroadcastChannel`',
      ...(await compareWithBare(one, other, measurements)),
    },
    {
      client: "the same page, with `carrier: 'auto'`",
      name: 'A bare `MessagePort`',
      ...(await compareWithBare(one, one, measurements)),
    },
  ];
  for (const [index, { what, unit, figure }] of works.entries()) {
    for (const { client, name, tcp, bare } of placements) {
      const value = median([...tcp.values()][index]?.values ?? []);
      const where = browserTitle(pages.browser);
      const baseline = { name, value: bare[figure] };
      report({ table: 'network', what, unit, where, client, value, baseline });
    }
  }
}

await (isLong() ? import('./details.ts') : inBrowsers(measure, mainBrowsers));
