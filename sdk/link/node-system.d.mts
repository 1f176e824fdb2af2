import type { System } from './driver.mjs';

/** This machine's files and programs. The program `node` is the Node.js that runs this. */
export function nodeSystem(): System;
