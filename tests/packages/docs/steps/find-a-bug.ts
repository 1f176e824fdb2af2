/** The steps of the simulator's guides. */
import { prints, type Step, type Steps } from './common.ts';

const fails =
  (expected: RegExp): Step =>
  (shell, text) =>
    shell.run(`status=0; ${text.trimEnd()} || status=$?; [ $status = 1 ]`, expected);

const overdraft = /assertion failed: the account is never overdrawn\n +at main \(bank\.c:38\)/;

export const findABug: Steps = {
  'docs/guide/find-a-bug.md': {
    './backtab cc': prints(/^alice gets 70\nbob is refused 50\nthe balance is 30$/m),
    './backtab sim bank.wasm': fails(
      RegExp(
        `${overdraft.source}[^]* stalls before an atomic .*\\n +at withdraw \\(.*bank\\.c:12:`,
      ),
    ),
    './backtab sim overdraft.json': fails(RegExp(`\\] writev\\(1,[^]*${overdraft.source}`)),
    'git apply': prints(/^(?![^]*never held)[^]*^300 seeds passed/m),
    './backtab sim three.json': prints(/^Faults injected: .* kill[^]*^10 seeds passed/m),
  },
  'docs/guide/confirm-on-linux.md': {
    'cc count.c': fails(/^crashes\/1: count was killed .* of count/m),
    'cp -a crashes/1/after': fails(/^the count is damaged$/m),
    'cp -a crashes/1/before': fails(/killed after open.*O_TRUNC[^]*^the count is damaged$/m),
    'strace -f': prints(/ENOSPC .*INJECTED/),
  },
  'docs/guide/debugging.md': {
    './backtab cc -g': fails(/wanted=3\) at stock\.c:7[^]*count = -1/),
    './backtab cc -O2': prints(/^ordinary\/.*\.cpuprofile\nsimulated\/.*\.cpuprofile$/m),
  },
  'docs/guide/coverage.md': {
    './backtab cc': prints(/\| +[1-9]\d\d\| +int file[^]*\| +0\| +perror/),
  },
};
