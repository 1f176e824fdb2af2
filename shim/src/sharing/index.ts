/**
 * The option `shared`. A page loads this module when it first uses the option.
 *
 * A program, server or stack is a `Service`. Each call gets a `Handle`, and the handles of a tab have one `Member`.
 * Members queue for the service's Web Lock, whose holder is the `Leader` for one term. Its `Life` spans all terms.
 * Clients connect through the virtual network, so messages carry only state, output and calls of methods.
 */
export { shareNode } from './node.ts';
export { shareServer } from './server.ts';
export { shareStack } from './stack.ts';
