/** Defines `backtab go`. */
import type { Command } from 'commander';
import { launcherCommand, runnerNote } from '../toolchain/flags.ts';

export function goCommand(): Command {
  return launcherCommand('go', {
    summary: 'build, run and test a Go module',
    description: 'Runs your go command for a Linux target with sockets, processes and signals.',
    examples: [
      ['Build a program', 'backtab go build -o server.wasm .'],
      ['Run a server in a tab', 'backtab go run --disk data --publish 8080:80 .'],
      ['Restart it after each edit', 'backtab go run --watch --publish 8080:80 .'],
      ['Run the tests', 'backtab go test ./...'],
      ['Search them for races', 'backtab go test --sim --seeds 1000'],
    ],
    notes: [runnerNote, '"backtab go help" shows the help of Go itself.'],
    manual: 'guide/go.md',
  })
    .usage('<command> [go flags] [run or sim options] [packages] [args...]')
    .argument('[args...]')
    .option('--pure-sqlite', 'build mattn/go-sqlite3 on SQLite in pure Go, without cgo')
    .option('--sim', 'link for "backtab sim", run programs with it, and take its options');
}
