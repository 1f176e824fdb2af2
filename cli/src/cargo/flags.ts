/** Defines `backtab cargo`. */
import type { Command } from 'commander';
import { launcherCommand, runnerNote } from '../toolchain/flags.ts';

export function cargoCommand(): Command {
  return launcherCommand('cargo', {
    summary: 'build, run and test a Rust project',
    description:
      'Runs your cargo for a Linux target with threads, processes and sockets. Programs are written ' +
      'to target/wasm32-backtab-linux-musl. The first use of a compiler builds its standard library.',
    examples: [
      ['Build a program', 'backtab cargo build --release'],
      ['Run a server in a tab', 'backtab cargo run --disk data --publish 8080:80'],
      ['Restart it after each edit', 'backtab cargo run --watch --publish 8080:80'],
      ['Run the tests', 'backtab cargo test'],
      ['Search them for races', 'backtab cargo test --sim --seeds 1000'],
      ['Start an editor for this target', 'backtab cargo exec code .'],
    ],
    notes: [runnerNote, '"backtab cargo help" shows the help of cargo itself.'],
    manual: 'guide/rust.md',
  })
    .usage('<command> [cargo options] [run or sim options] [-- args...]')
    .argument('[args...]')
    .option('--sim', 'run programs with "backtab sim", and take its options');
}
