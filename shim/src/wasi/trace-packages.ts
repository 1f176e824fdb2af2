/**
 * What can be traced: the calls of each WASI package, and with `syscalls` the Linux system calls of a
 * C or C++ program.
 */
export const tracePackages: readonly string[] = [
  'io',
  'clocks',
  'random',
  'cli',
  'filesystem',
  'sockets',
  'http',
  'syscalls',
];
