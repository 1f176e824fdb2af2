import type { Command } from 'commander';
import { runWith, type WithOptions } from './command.ts';
import { DocumentedCommand } from '../common/flags/help.ts';
import { parsed, type Ended } from '../common/flags/shared-options.ts';
import { ToolError } from '../../../builder/errors.ts';

function parseCount(option: string, value: string): number {
  if (/^[1-9]\d*$/.test(value)) return Number(value);
  throw new ToolError(`${option} ${value}: expected a whole number of 1 or more`);
}

/** Defines `backtab with`. */
export function withCommand(ended: Ended): Command {
  return new DocumentedCommand('with', {
    summary: 'run a command with fresh servers, such as PostgreSQL and Redis',
    description:
      'Starts servers from the packages of your project, runs a command with variables such as ' +
      'DATABASE_URL, PGHOST and REDIS_URL, stops the servers, and exits with the status of the command.',
    examples: [
      [
        'Run tests against PostgreSQL and Redis',
        'backtab with postgres-18 scheme=postgresql redis -- pytest',
      ],
      [
        'Run the migrations in the database "shop" first',
        'backtab with postgres-18 scheme=postgres database=shop migrations=db/sql -- go test ./...',
      ],
    ],
    notes: [
      'The server NAME is the npm package @backtab/NAME. The options of its function "start" follow ' +
        'its name:\n' +
        '  KEY=TEXT          a string\n' +
        '  KEY=@FILE         the contents of a file\n' +
        '  KEY=@FOLDER       a folder\n' +
        '  KEY:=JSON         a number, a boolean, a list or an object\n' +
        '  KEY.MEMBER=TEXT   one member of an object, also with =@ and :=',
      "The data is in memory, unless a server has the option disk=NAME. Each server's URL is also in " +
        'a variable of its own, such as POSTGRES_18_URL. variables.DB_PORT={port} sets another one.',
      'strict=true stops the run if a variable that is not replaced points at another server of the same kind.',
      "migrate='COMMAND' runs your own migration tool, and migrations=PATH loads SQL files. reuse=true keeps " +
        'the result for later runs, until a file of migrations or of watch=PATH changes. With POST ' +
        '$BACKTAB_URL/leases, a test gets fresh servers of its own, with resets, a clock and faults.',
    ],
    manual: 'reference/cli.md#with',
  })
    .usage('[options] <server [key=value...]>... -- <command> [args...]')
    .argument('[words...]')
    .option('--log', "print the servers' output on standard error")
    .addOption(
      parsed(
        '--max-leases <count>',
        'limit the concurrent leases (default: by memory)',
        parseCount,
      ),
    )
    .passThroughOptions()
    .action(async (words: string[], options: WithOptions) => ended(await runWith(words, options)));
}
