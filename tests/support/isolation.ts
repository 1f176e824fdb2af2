/** Prefixes for the commands that run the test suites of others, which may name public addresses. */

/** A network with only the loopback interface. No process outlives the command. */
export const isolated = [
  ...['unshare', '--map-root-user', '--net', '--pid', '--fork', '--kill-child'],
  ...['--mount-proc', 'sh', '-c', 'ip link set lo up && "$@"; exit', '-'],
];

const asNobody = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'];

/** The same, without privileges. */
export const isolatedUser = [
  ...(process.getuid?.() === 0 ? asNobody : []),
  ...isolated,
  ...['unshare', '--map-user=1000', '--map-group=1000'],
];
