/**
 * Makes `shim/src/generated` from the `.wit` files of WASI: the host interfaces, the lowers, and the
 * descriptions for the trace. Run with Node 22 or newer: `node shim/generate/main.ts`. Files whose
 * text did not change are left alone, so that build tools see nothing new.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withConventions } from './conventions.ts';
import { emitDescription } from './description.ts';
import { emitInterfaces, emitWorld } from './interfaces.ts';
import { emitLlhttp } from './llhttp.ts';
import { emitAllLowers, emitLowers } from './lowers.ts';
import { emitFingerprints, withP3Conventions } from './p3.ts';
import { readWit } from './read-wit.ts';

const directory = join(import.meta.dirname, '../src/generated');
mkdirSync(join(directory, 'p3'), { recursive: true });

const packages = withConventions(await readWit('0.2'));
// wasi:http stays out of what every program loads.
const { http = [], ...command } = packages;
for (const name of Object.keys(packages)) {
  write(`${name}.ts`, emitInterfaces(packages, name));
  write(`lowers-${name}.ts`, emitLowers(packages, name));
}
write('world.ts', emitWorld(command));
write('lowers.ts', emitAllLowers(command, packages));
write('description.ts', emitDescription(command));
write('description-http.ts', emitDescription({ http }));
write('llhttp.ts', emitLlhttp());

const p3 = withP3Conventions(await readWit('0.3'));
for (const name of Object.keys(p3)) write(`p3/${name}.ts`, emitInterfaces(p3, name));
write('p3/fingerprints.ts', emitFingerprints(p3));

function write(name: string, text: string): void {
  const path = join(directory, name);
  if (!existsSync(path) || readFileSync(path, 'utf8') !== text) writeFileSync(path, text);
}
