/** For code without a lease: the threads and Node.js processes of a test or of `migrate`, and projects without servers. */
import { applySocketRules } from './socket-rules.ts';

applySocketRules(process.env);
