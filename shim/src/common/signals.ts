/** The signals that can be sent to a node. */

/** Linux's numbers, without those of faults, which only the program itself causes. */
export const signalNumbers = {
  SIGHUP: 1,
  SIGINT: 2,
  SIGQUIT: 3,
  SIGABRT: 6,
  SIGKILL: 9,
  SIGUSR1: 10,
  SIGUSR2: 12,
  SIGPIPE: 13,
  SIGALRM: 14,
  SIGTERM: 15,
  SIGCHLD: 17,
  SIGCONT: 18,
  SIGSTOP: 19,
  SIGTSTP: 20,
  SIGTTIN: 21,
  SIGTTOU: 22,
  SIGURG: 23,
  SIGXCPU: 24,
  SIGXFSZ: 25,
  SIGVTALRM: 26,
  SIGPROF: 27,
  SIGWINCH: 28,
  SIGIO: 29,
  SIGPWR: 30,
} as const;

/** The name of a signal that `Node.kill` can send, such as `SIGTERM`. */
export type SignalName = keyof typeof signalNumbers;

/** The names of the signals that can be sent to a node. */
// cast: Object.keys forgets the keys' type.
export const signalNames = Object.keys(signalNumbers) as SignalName[];

/** The set that has only this signal: bit n - 1 stands for signal n. */
export function signalBit(signal: SignalName): number {
  return 1 << (signalNumbers[signal] - 1);
}

/** Whether a signal ends a program with one process that does not handle it. */
export function isFatal(signal: SignalName): boolean {
  return !/^SIG(CHLD|CONT|STOP|TSTP|TTIN|TTOU|URG|WINCH)$/.test(signal);
}
