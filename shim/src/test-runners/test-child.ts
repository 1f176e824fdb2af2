/** For code without a lease: the Node.js processes of a test or of `migrate`, and projects without servers. */
import { applySocketRules } from './socket-rules.ts';

applySocketRules(process.env);
