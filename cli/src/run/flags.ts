/** Defines `backtab run`. */
import { existsSync } from 'node:fs';
import { Option, type Command } from 'commander';
import { tracePackages } from '../../../shim/src/index.ts';
import { nodeFields } from '../../../shim/src/nodejs/description.ts';
import { run, type RunOptions } from './command.ts';
import { ToolError } from '../../../builder/errors.ts';
import type { NatsCredentials } from '../common/flags/nats-credentials.ts';
import {
  parseAs,
  parseArchive,
  parseBind,
  parseMebibytes,
  parseMount,
  parsePathPair,
  parsePolicy,
  parsePublication,
  parseSeconds,
  parseTemporary,
  parseVariable,
} from '../common/flags/options.ts';
import { DocumentedCommand } from '../common/flags/help.ts';
import {
  addCredentialOptions,
  addIdentityOptions,
  credentialsNote,
  destinationOption,
  nodeOption,
  parsed,
  repeatable,
  secretFileOf,
  secretUrlOption,
  type CredentialOptions,
  type Ended,
} from '../common/flags/shared-options.ts';
import { addBrowserOptions } from '../browser/flags.ts';
import { addWatchOptions } from '../watch/flags.ts';

function pathPairOption(flag: string, description: string): Option {
  return repeatable(`${flag} <guest=host>`, description, (value) => parsePathPair(flag, value));
}

function addCommonOptions(command: Command): void {
  command
    .optionsGroup('Common options:')
    .addOption(
      nodeOption(
        '--disk <name>',
        'keep files on this persistent disk (default: in memory, lost at exit)',
        'disk',
      ),
    )
    .addOption(
      repeatable(
        '--publish <[address:]hostport:port[/udp]>',
        'forward a TCP or UDP port of this machine to the program; the default address is 127.0.0.1',
        parsePublication,
      ),
    )
    .option(
      '--expose-loopback',
      'let published ports and other nodes reach a server that listens on 127.0.0.1 or ::1',
    )
    .option('--argv0 <name>', "the value of argv[0] (default: the program's path as written)")
    .option('--cwd <guest>', 'the working directory (default: /)')
    .addOption(repeatable('--env <name=value>', 'set an environment variable', parseVariable))
    .addOption(pathPairOption('--file', 'copy a file in before the program starts'))
    .addOption(pathPairOption('--dir', 'copy a directory in before the program starts'))
    .addOption(pathPairOption('--out', 'copy a file or directory out after the program ends'))
    .addOption(
      repeatable(
        '--bind <guest=host[:ro]>',
        'mount a directory of this machine without copying it; :ro is read-only (needs --runtime node)',
        (value) => parseBind(value),
      ),
    )
    .addOption(
      parsed('--timeout <seconds>', 'kill the program after this time (status 124)', parseSeconds),
    )
    .helpOption('-h, --help', 'show this help');
}

function addNetworkOptions(command: Command): void {
  addIdentityOptions(command.optionsGroup('Network options:'));
  command
    .addOption(destinationOption('--connect', 'this server outside the browser'))
    .option('--faults', 'let "backtab faults" affect this node');
}

function addHandlerOptions(command: Command): void {
  const integerOption = (
    flags: string,
    description: string,
    field: keyof typeof nodeFields,
  ): Option =>
    parsed(flags, description, (flag, value) =>
      parseAs<unknown>(nodeFields[field], flag, value, /^\d+$/.test(value) ? Number(value) : value),
    );
  command
    .optionsGroup('Options for wasi:http handlers:')
    .addOption(integerOption('--http-port <port>', 'listen on this port (default: 80)', 'httpPort'))
    .addOption(
      integerOption(
        '--max-instances <count>',
        'handle at most this many requests concurrently (default: 64)',
        'maxInstances',
      ),
    )
    .addOption(
      integerOption(
        '--requests-per-instance <count>',
        'replace an instance after this many requests (default: 1)',
        'requestsPerInstance',
      ),
    );
}

function addAdvancedDiskOptions(command: Command): void {
  command
    .optionsGroup('Advanced disk options:')
    .addOption(
      repeatable('--mount <guest=disk[:ro]>', 'mount another disk; :ro is read-only', parseMount),
    )
    .addOption(
      repeatable(
        '--archive <guest=file|url>',
        'mount an image or tar archive read-only, and load its files on demand',
        (value) => parseArchive(value),
      ),
    )
    .addOption(repeatable('--tmp <guest>', 'mount a temporary disk in memory', parseTemporary))
    .addOption(
      parsed('--cache <mib>', 'page cache size per disk, in MiB (default: 256)', parseMebibytes),
    )
    .addOption(
      nodeOption(
        '--durability <level>',
        'strict (the default): synced data survives a power loss; relaxed: it survives only a browser crash',
        'durability',
      ),
    )
    .addOption(
      nodeOption(
        '--storage <backend>',
        'indexeddb (the default), or opfs, which adds a write-ahead log for faster fsync',
        'storage',
      ),
    )
    .option(
      '--persist',
      'ask the browser never to evict the disks, even if it prompts the user (default: ask only if it does not prompt)',
    )
    .option('--no-persist', 'never ask the browser for persistent storage');
}

function addAdvancedNetworkOptions(command: Command): void {
  command
    .optionsGroup('Advanced network options:')
    .addOption(
      nodeOption(
        '--domain <domain>',
        'DNS suffix of node names (default: NETWORK.internal)',
        'domain',
      ),
    )
    .addOption(
      new Option(
        '--policy <what=list>',
        'restrict what the program may bind, connect to or resolve in its network, such as connect=10.0.0.0/24:80,*:443 (repeatable)',
      ).argParser(parsePolicy),
    )
    .addOption(
      secretUrlOption(
        '--gateway <url>',
        'make the connections of --connect through this gateway, such as wss://gateway.example/TOKEN/',
        nodeFields.gateway,
      ),
    )
    .addOption(
      secretUrlOption(
        '--carrier <carrier>',
        'transport between nodes: broadcastchannel (the default); auto, which switches a TCP connection to a MessagePort if the nodes at both ends chose auto; or wss://[user@]host, a NATS server that links several machines',
        nodeFields.carrier,
      ),
    );
  addCredentialOptions(command);
}

/** The options with the credentials that a NATS carrier needs. */
function authenticated(
  options: RunOptions & CredentialOptions,
  credentials: NatsCredentials,
): RunOptions {
  const { carrier } = options;
  const file = secretFileOf(options);
  if (typeof carrier === 'object') {
    return { ...options, carrier: credentials.complete(carrier, file) };
  }
  if (file) throw new ToolError(`${file.source} needs a NATS server: add --carrier wss://HOST`);
  return options;
}

export function runCommand(ended: Ended, credentials: NatsCredentials): Command {
  const command = new DocumentedCommand('run', {
    summary: 'run a program in a browser tab',
    description:
      'Runs a WASI program in a headless browser tab, connected to your standard input, output and ' +
      'error. Options go before the program; everything after it is passed to the program.',
    examples: [
      ['Run a program with arguments', 'backtab run hello.wasm one two'],
      ['Run it without a browser', 'backtab run --runtime node hello.wasm'],
      [
        'Run a server that keeps its files, and reach it at localhost:6379',
        'backtab run --disk kv --publish 6379:6379 kv-server.wasm',
      ],
      [
        'Rebuild and restart it after each edit',
        "backtab run --watch --build 'backtab c++ app.cc -o app.wasm' app.wasm",
      ],
      ['Serve a wasi:http handler at localhost:8080', 'backtab run --publish 8080:80 handler.wasm'],
      [
        'Copy a file in, and the result out',
        'backtab run --file /in.txt=in.txt --out /out.txt=out.txt convert.wasm',
      ],
      [
        'Let the program work in the current directory',
        'backtab run --runtime node --bind /task=. convert.wasm /task/in.txt',
      ],
    ],
    notes: [
      'A guest path is an absolute path that the program sees. A host path is a path on this machine.',
      'Commands that use the same profile share one browser, so their programs can reach each other.',
      credentialsNote,
      "The exit status is the program's own, or 124 after --timeout, 125 if backtab failed, 134 if " +
        'the program trapped and 137 if it was killed.',
    ],
    manual: 'reference/cli.md#run',
  })
    .argument('<program>', 'a WASI 0.2 or 0.3 component, or a preview 1 command')
    .argument('[args...]', 'arguments for the program')
    .passThroughOptions();
  addCommonOptions(command);
  addWatchOptions(command);
  // `backtab cargo` and `backtab go` pass it.
  command.addOption(new Option('--project <json>').hideHelp());
  addNetworkOptions(command);
  addBrowserOptions(command.optionsGroup('Browser and debugging options:'));
  addHandlerOptions(command);
  addAdvancedDiskOptions(command);
  addAdvancedNetworkOptions(command);
  return command.action(
    async (program: string, args: string[], options: RunOptions & CredentialOptions) => {
      const isTraceValue = program.split(',').every((name) => tracePackages.includes(name));
      if (options.trace && isTraceValue && !existsSync(program)) {
        throw new ToolError(`${program}: there is no such file; did you mean --trace=${program}?`);
      }
      if (options.runtime === 'node' && options.faults === true) {
        throw new ToolError(
          '"backtab faults" cannot reach a node of --runtime node; put "faults" in a cluster file, or use Faults from JavaScript',
        );
      }
      ended(await run(program, args, authenticated(options, credentials)));
    },
  );
}
