/** `node process.ts MODULE CODE` runs Python once, and prints its output and the milliseconds since the import. */
import { pathToFileURL } from 'node:url';
import type * as python from '../../ports/python-3.13/server.ts';

interface Pyodide {
  loadPyodide(): Promise<{ runPython(code: string): unknown }>;
}

const [entry = '', code = ''] = process.argv.slice(2);
const start = performance.now();
// cast: main.ts names one of these.
const module = (await import(pathToFileURL(entry).href)) as typeof python | Pyodide;
if ('run' in module) process.stdout.write((await module.run(code)).stdout);
else (await module.loadPyodide()).runPython(code);
console.log(performance.now() - start);
