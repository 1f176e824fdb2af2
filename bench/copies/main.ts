/**
 * The suite `copies`: what a second wasm memory on the way from a program to a browser API costs.
 * docs/internals/architecture.md draws the conclusion.
 */
import { bundleWorker } from '../support/build.ts';
import { askWorker, inBrowsers } from '../support/in-browsers.ts';
import { median, save, table } from '../support/report.ts';
import type { CopyRequest, CopyTimes } from './worker.ts';

const requests: readonly CopyRequest[] = (['new', 'kept'] as const).flatMap((end) =>
  [100, 4096, 65536].map((size) => ({ size, end })),
);
const rounds = 5;

const worker = await bundleWorker('copies/worker');

const figures = await inBrowsers(async (pages) => {
  const page = await pages.open();
  const rows: (CopyRequest & CopyTimes)[] = [];
  for (const request of requests) {
    const times: CopyTimes[] = [];
    for (let round = 0; round < rounds; round++) {
      times.push(await askWorker<CopyTimes>(page, worker, request));
    }
    rows.push({
      ...request,
      straight: median(times.map(({ straight }) => straight)),
      through: median(times.map(({ through }) => through)),
    });
  }
  return rows;
});

save('copies', figures);
for (const [browser, rows] of Object.entries(figures)) {
  console.log(
    table([
      [`${browser}: ns per transfer`, 'straight', 'through a second memory', 'ratio'],
      ...rows.map(({ size, end, straight, through }) => [
        `${size} bytes into a ${end} buffer`,
        straight.toFixed(0),
        through.toFixed(0),
        `${(through / straight).toFixed(2)}×`,
      ]),
    ]) + '\n',
  );
}
