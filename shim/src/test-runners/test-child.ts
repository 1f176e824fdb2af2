/** `NODE_OPTIONS` loads this into each Node.js process that a test or `migrate` starts. */
import { applySocketRules } from './socket-rules.ts';

applySocketRules(process.env);
