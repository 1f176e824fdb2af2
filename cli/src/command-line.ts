import { Command, Option } from 'commander';
import { version } from './build-info.ts';
import { browserNames } from './browsers.ts';
import { copy } from './commands/disk-cp.ts';
import { cat, check, exportArchive, importArchive, list, remove, usage } from './commands/disk.ts';
import { makeFaults, type FaultOptions } from './commands/faults.ts';
import { gateway, type GatewayCommandOptions } from './commands/gateway.ts';
import { join, type JoinOptions } from './commands/join.ts';
import { run, type RunOptions } from './commands/run.ts';
import { up, type UpOptions } from './commands/up.ts';
import { ToolError } from './errors.ts';
import {
  destination,
  nativeNatsServer,
  nodeFields,
  type NodeDescription,
} from '../../shim/src/node/tooling/description.ts';
import {
  parseAs,
  parseDiskFaults,
  parseExposure,
  parseFault,
  parseForward,
  parseMebibytes,
  parseMount,
  parseName,
  parseOrigin,
  parsePathPair,
  parsePlace,
  parsePolicy,
  parsePublication,
  parseSeconds,
  parseTemporary,
  parseTrace,
  parseVariable,
} from './options.ts';
import { readTextFile } from './text-file.ts';

/** An option that can be given several times; its parsed values are collected in order. */
function repeatable(flags: string, description: string, parse: (value: string) => unknown): Option {
  return new Option(flags, description)
    .argParser((value: string, earlier: unknown[]) => [...earlier, parse(value)])
    .default([], 'none; may be given several times');
}

/** An option that is a field of the node's description, and is read as that. */
function nodeOption(flags: string, description: string, field: keyof NodeDescription): Option {
  const [flag = ''] = flags.split(' ');
  return new Option(flags, description).argParser((value) =>
    parseAs<unknown>(nodeFields[field], flag, value),
  );
}

function browserOption(): Option {
  return new Option('--browser <browser>', 'the browser to use (default: chromium)').choices(
    browserNames,
  );
}

function profileOption(): Option {
  return new Option(
    '--profile <dir>',
    "a browser profile; disks live in it (default: the user's data directory when a disk or --faults is named, else a temporary one)",
  );
}

function credentialsOption(): Option {
  return new Option(
    '--credentials <file>',
    'a .creds file that says to the NATS server who this is',
  ).argParser(readTextFile);
}

function traceOption(): Option {
  return new Option(
    '--trace [packages]',
    'show each WASI call on standard error; --trace=filesystem,sockets only those',
  ).argParser(parseTrace);
}

/**
 * Gives a bare `--trace` an empty value, as its own argument must never be taken from the words that
 * follow; the program's arguments are left alone.
 *
 * @param command the command that the words belong to
 * @param words the words after the command's name
 */
function completeTrace(command: Command, words: readonly string[]): string[] {
  const completed = [...words];
  for (let i = 0; i < completed.length; i++) {
    const word = completed[i] ?? '';
    if (!word.startsWith('-') || word === '--') break;
    if (word === '--trace') completed[i] = '--trace=';
    else if (command.options.some(({ long, required }) => long === word && required)) i++;
  }
  return completed;
}

/** The command line with what {@link completeTrace} does to its command. */
export function completeArguments(program: Command, words: readonly string[]): string[] {
  const [name = '', ...rest] = words;
  const command = program.commands.find((each) => each.name() === name);
  return command === undefined ? [...words] : [name, ...completeTrace(command, rest)];
}

function runCommand(ended: (status: number) => void): Command {
  return new Command('run')
    .summary('run a program in a browser tab')
    .description(
      'Runs a WASI program in a real browser tab. Standard input, output and error are passed ' +
        "through; the exit status is the program's, 124 after --timeout, 125 for an error of " +
        'backtab itself, 134 for a trap and 137 when the program was killed.\n\n' +
        'A second run on a profile in use opens a tab in the same browser, so that programs of ' +
        'two terminals can meet on one network.',
    )
    .argument('<program>', 'a WASI 0.2 component, or a preview 1 command')
    .argument('[args...]', "the program's arguments")
    .passThroughOptions()
    .addOption(
      nodeOption('--disk <name>', 'keep the files on this disk (default: in memory)', 'disk'),
    )
    .addOption(
      repeatable('--mount <guest=disk[:ro]>', 'mount another disk, perhaps read-only', parseMount),
    )
    .addOption(repeatable('--tmp <guest>', 'mount a temporary disk in memory', parseTemporary))
    .option(
      '--cache <mib>',
      'how much file data each disk keeps in memory, in MiB (default: 256)',
      (value) => parseMebibytes('--cache', value),
    )
    .addOption(
      nodeOption(
        '--durability <promise>',
        'what a returned fsync outlasts: strict, a power loss; relaxed, a crash of the browser (default: strict)',
        'durability',
      ),
    )
    .addOption(
      nodeOption(
        '--storage <place>',
        'where fsync puts the data: indexeddb; or opfs, a log beside it that is faster (default: indexeddb)',
        'storage',
      ),
    )
    .option(
      '--persist',
      'ask the browser to keep the disks until they are deleted, even where it asks its user (default: only where it does not)',
    )
    .option('--no-persist', 'do not ask')
    .addOption(profileOption())
    .addOption(nodeOption('--network <name>', 'the network to join (default: default)', 'network'))
    .addOption(nodeOption('--name <name>', "the node's name in the network", 'name'))
    .addOption(
      nodeOption('--ip <address>', "the node's address (default: the next free one)", 'ip'),
    )
    .addOption(
      nodeOption(
        '--domain <domain>',
        'what names of nodes may be followed by (default: NETWORK.internal)',
        'domain',
      ),
    )
    .addOption(
      nodeOption(
        '--carrier <carrier>',
        'what moves the frames: broadcastchannel; auto, which is faster within one tab; or the NATS server wss://[user:password@]host that connects several machines (default: broadcastchannel)',
        'carrier',
      ),
    )
    .addOption(credentialsOption())
    .addOption(
      new Option(
        '--policy <what=list>',
        'what the program may bind, connect or resolve, such as connect=10.0.0.0/24:80,*:443 (default: everything; may be given several times)',
      ).argParser(parsePolicy),
    )
    .option('--faults', 'let the node suffer what `backtab faults` does to its network')
    .addOption(repeatable('--env <name=value>', 'set an environment variable', parseVariable))
    .addOption(
      repeatable('--file <guest=host>', 'copy a file onto the disk before the start', (value) =>
        parsePathPair('--file', value),
      ),
    )
    .addOption(
      repeatable('--dir <guest=host>', 'copy a tree onto the disk before the start', (value) =>
        parsePathPair('--dir', value),
      ),
    )
    .addOption(
      repeatable('--out <guest=host>', 'copy a file or tree back at the end', (value) =>
        parsePathPair('--out', value),
      ),
    )
    .addOption(
      repeatable(
        '--publish <[address:]hostport:port>',
        "bridge a port of this machine to the program's (address default: 127.0.0.1)",
        parsePublication,
      ),
    )
    .addOption(
      repeatable(
        '--connect <host[:port]>',
        'let the program connect to this server outside of the browser, such as db.example:5432, *.example:443 or 192.0.2.0/24:80',
        (value) => parseAs(destination, '--connect', value),
      ),
    )
    .addOption(
      nodeOption(
        '--gateway <url>',
        'connect by this gateway, not from this machine: wss://gateway.example/TOKEN/',
        'gateway',
      ),
    )
    .addOption(browserOption())
    .option('--timeout <seconds>', 'end the run after this time, with status 124', (value) =>
      parseSeconds('--timeout', value),
    )
    .option('--headful', "show the browser's window")
    .addOption(traceOption())
    .action(async (program: string, args: string[], options: RunOptions) => {
      ended(await run(program, args, options));
    });
}

function upCommand(ended: (status: number) => void): Command {
  return new Command('up')
    .summary('run several nodes on one network')
    .description(
      'Runs the nodes of a cluster file on one network, each in a tab of its own unless its "tab" ' +
        'is false. Output lines are prefixed "NAME | ". Ends when every node has ended, with the ' +
        'first status that was not 0.\n\n' +
        'The file is JSON; all keys but "nodes", "name" and "program" can be left out:\n\n' +
        '  {"network": "demo", "nodes": [\n' +
        '    {"name": "server", "program": "server.wasm", "args": ["6379"],\n' +
        '     "env": {"LEVEL": "1"}, "disk": "data", "mount": ["/lib=shared:ro"],\n' +
        '     "tmp": ["/tmp"], "cache": 64, "storage": "opfs", "ip": "10.0.0.1",\n' +
        '     "tab": true, "publish": ["8080:6379"]},\n' +
        '    {"name": "client", "program": "client.wasm", "waitFor": ["server:6379"],\n' +
        '     "durability": "relaxed", "domain": "demo.test", "carrier": "auto",\n' +
        '     "policy": {"connect": ["10.0.0.1:6379"]}}],\n' +
        '   "faults": {"delay": [["server", "client", 50]], "disk": {"data": {"latency": 5}}}}',
    )
    .argument('<cluster>', 'the cluster file')
    .addOption(profileOption())
    .addOption(browserOption())
    .option('--headful', "show the browser's window")
    .addOption(traceOption())
    .action(async (file: string, options: UpOptions) => {
      ended(await up(file, options));
    });
}

function faultsCommand(ended: (status: number) => void): Command {
  /** An option for one method of `Faults`; its value is the arguments. */
  const fault = (flags: string, description: string, kind: Parameters<typeof parseFault>[0]) => {
    const [flag = ''] = flags.split(' ');
    return repeatable(flags, description, (value) => parseFault(kind, flag, value));
  };
  return new Command('faults')
    .summary('cut links, slow disks down: until it ends')
    .description(
      'Makes faults in a running network, to see what its programs do about them. They end with this ' +
        'command: by Ctrl-C, or after --for. Only nodes obey that were started by `run --faults`, or by ' +
        '`up` with "faults" in the cluster file, in the same profile. Nodes are named by name or IPv4 ' +
        'address; * is any, in pairs.',
    )
    .addOption(fault('--cut <a,b>', 'cut both ways between two nodes', 'cut'))
    .addOption(fault('--cut-one-way <from,to>', 'cut the way from one to the other', 'cutOneWay'))
    .addOption(
      fault('--delay <a,b,ms[,jitter]>', 'let frames between two nodes take longer', 'delay'),
    )
    .addOption(fault('--freeze <node>', 'let a node neither send nor receive', 'freeze'))
    .addOption(
      repeatable(
        '--disk <name,fault=value...>',
        'faults of a disk, such as kv,latency=50,capacity=1e6 or kv,hang',
        (value) => parseDiskFaults('--disk', value),
      ),
    )
    .option('--for <seconds>', 'end the faults after this time', (value) =>
      parseSeconds('--for', value),
    )
    .addOption(nodeOption('--network <name>', 'the network (default: default)', 'network'))
    .addOption(profileOption())
    .addOption(browserOption())
    .action(async (options: FaultOptions) => {
      ended(await makeFaults(options));
    });
}

function joinCommand(ended: (status: number) => void): Command {
  return new Command('join')
    .summary('give programs of this machine a place in a network')
    .description(
      'Joins a network across machines as a node of its own, until Ctrl-C, for programs that run ' +
        'natively: nodes reach their ports by the name of this one, and they reach nodes by ports of ' +
        'this machine.',
    )
    .requiredOption(
      '--nats <url>',
      'the NATS server of the network: nats://, tls://, ws:// or wss://[user:password@]host',
      (value) => parseAs(nativeNatsServer, '--nats', value),
    )
    .addOption(credentialsOption())
    .addOption(nodeOption('--network <name>', 'the network to join (default: default)', 'network'))
    .addOption(nodeOption('--name <name>', "the node's name in the network", 'name'))
    .addOption(
      nodeOption('--ip <address>', "the node's address (default: the next free one)", 'ip'),
    )
    .addOption(
      repeatable(
        '--expose <port[:hostport]>',
        'let nodes connect to a port of 127.0.0.1',
        parseExposure,
      ),
    )
    .addOption(
      repeatable(
        '--forward <[address:]hostport:node:port>',
        "let programs of this machine connect to a node's port (address default: 127.0.0.1)",
        parseForward,
      ),
    )
    .action(async (options: JoinOptions) => {
      ended(await join(options));
    });
}

function gatewayCommand(ended: (status: number) => void): Command {
  return new Command('gateway')
    .summary('let pages without this tool connect to servers')
    .description(
      'Connects nodes of web pages to servers outside of their browsers, until Ctrl-C. Prints the address ' +
        'that spawn() takes as "gateway"; whoever has it can use the gateway from a page of the named ' +
        'origins. The secret in it is new each time, unless BACKTAB_GATEWAY_TOKEN has one. Clients speak ' +
        'Wisp.\n\n' +
        'Names that stand for this machine or a private network are refused, unless --allow says the ' +
        'address, too.',
    )
    .addOption(
      repeatable(
        '--allow <host[:port]>',
        'a server to connect to, such as db.example:5432, *.example:443 or 192.0.2.0/24:80',
        (value) => parseAs(destination, '--allow', value),
      ),
    )
    .addOption(
      repeatable('--origin <origin>', 'an origin whose pages may use the gateway', (value) =>
        parseOrigin('--origin', value),
      ),
    )
    .addOption(
      new Option('--listen <[address:]port>', 'where to listen')
        .argParser((value) => parsePlace('--listen', value))
        .default({ address: '127.0.0.1', port: 8765 }, '127.0.0.1:8765'),
    )
    .action(async (options: GatewayCommandOptions) => {
      ended(await gateway(options));
    });
}

/** A command on disks, with the options that all of them have. */
function diskCommand(name: string, summary: string, description: string): Command {
  return (
    new Command(name)
      .summary(summary)
      .description(description)
      // -h is what ls and du have for sizes that people can read.
      .helpOption('--help', 'display help for command')
      .addOption(profileOption())
      .addOption(browserOption())
      .option(
        '--network <name>',
        'the network that the disk belongs to (default: default)',
        (value) => parseName('--network', value),
      )
  );
}

function disksCommand(ended: (status: number) => void): Command {
  /** An action that reports the status of what it does. */
  const status =
    <Arguments extends unknown[]>(work: (...args: Arguments) => Promise<number>) =>
    async (...args: Arguments): Promise<void> =>
      ended(await work(...args));
  const human = ['-h, --human-readable', 'show sizes as 1.5K, 20M'] as const;
  return new Command('disk')
    .summary('look at disks, copy files to and from them')
    .description(
      'Works on the disks of a browser profile. A path on a disk is written DISK:PATH, for example ' +
        'data:/log, and NETWORK/DISK:PATH where --network is not to say the network. Looking works ' +
        'also while a program uses the disk; changing needs a disk that is free.',
    )
    .addCommand(
      diskCommand('ls', 'list a directory, or all disks', 'Lists a directory, or all disks.')
        .argument('[disk[:path]]')
        .option('-l, --long', 'show types, permissions, sizes and times')
        .option(...human)
        .option('-R, --recursive', 'list everything below the directory')
        .action(status(list)),
    )
    .addCommand(
      diskCommand('cat', 'print files', 'Writes files to standard output.')
        .argument('<disk:path...>')
        .action(status(cat)),
    )
    .addCommand(
      diskCommand(
        'cp',
        'copy files to or from a disk',
        'Copies files between this machine and a disk, either way.',
      )
        .usage('[options] <source...> <target>')
        .argument('<path...>', 'one side here, the other DISK:PATH')
        .option('-r, --recursive', 'copy directories with all that is in them')
        .action(status(copy)),
    )
    .addCommand(
      diskCommand(
        'rm',
        'remove files, directories or whole disks',
        'Removes files and empty directories; with -r also whole directories and, where no path is ' +
          'named, whole disks.',
      )
        .argument('<disk[:path]...>')
        .option('-r, --recursive', 'remove directories with all that is in them')
        .action(status(remove)),
    )
    .addCommand(
      diskCommand(
        'du',
        'show how much is in each directory',
        'Adds up the sizes of files by directory, in units of 1,024 bytes.',
      )
        .argument('<disk[:path]>')
        .option('-s, --summarize', 'show the sum only')
        .option(...human)
        .action(status(usage)),
    )
    .addCommand(
      diskCommand(
        'export',
        'write a tar archive of a disk',
        'Writes a tar archive of a disk, or of a path on it, to standard output.',
      )
        .argument('<disk[:path]>')
        .action(status(exportArchive)),
    )
    .addCommand(
      diskCommand(
        'import',
        'unpack a tar archive to a disk',
        'Unpacks a tar archive from standard input, as a whole or not at all. Makes the disk if there ' +
          'is none.',
      )
        .argument('<disk[:path]>')
        .option(
          '--encoding <name>',
          'what names in the archive are that are not UTF-8, such as windows-1252',
        )
        .action(status(importArchive)),
    )
    .addCommand(
      diskCommand(
        'check',
        'look for damage on a disk',
        'Verifies every record and every block of a disk; lists what is damaged, with status 1.',
      )
        .argument('<disk>')
        .action(status(check)),
    );
}

/** Commands that the launcher handles before this tool is started; listed for `help`. */
function launcherCommand(name: string, summary: string, description: string): Command {
  return new Command(name)
    .summary(summary)
    .description(description)
    .argument('[args...]')
    .allowUnknownOption()
    .helpOption(false)
    .action(() => {
      throw new ToolError(`${name} is handled by the launcher: use ./backtab ${name}`);
    });
}

/**
 * The tool's commands and options.
 *
 * @param ended receives the exit status of the command that was run
 */
export function commandLine(ended: (status: number) => void): Command {
  const program = new Command('backtab')
    .description('Runs unmodified WASI programs, C++ servers included, in a browser tab.')
    .version(version, '--version', 'print the version')
    .enablePositionalOptions()
    .addCommand(runCommand(ended))
    .addCommand(upCommand(ended))
    .addCommand(faultsCommand(ended))
    .addCommand(gatewayCommand(ended))
    .addCommand(joinCommand(ended))
    .addCommand(disksCommand(ended))
    .addCommand(
      launcherCommand(
        'setup',
        'set up the C++ toolchain',
        "Sets up the C++ toolchain: in .toolchain/ of a checkout, or else in the user's cache.\n" +
          "It uses the wasi-sdk in WASI_SDK_PATH, or else Debian's packages, which root installs.\n" +
          '`setup browsers` installs Chromium and Firefox.',
      ),
    );
  for (const [name, language] of [
    ['c++', 'C++'],
    ['cc', 'C'],
  ] as const) {
    program.addCommand(
      launcherCommand(
        name,
        `compile ${language} to a program for run`,
        `A ${language} compiler driver that takes clang's arguments, as CC and CXX of make,\n` +
          'autoconf and CMake do; linking makes a WASI 0.2 component. Its own options:\n\n' +
          '  --no-component  link only the core module, which is faster: for checks of configure\n' +
          '  --plain-exit    exit with status 0 or 1 only, which hosts before WASI 0.2.12 need',
      ),
    );
  }
  return fail(program);
}

/** Errors of usage are thrown and look like every other error of the tool. */
function fail(command: Command): Command {
  command.exitOverride();
  command.configureOutput({
    outputError: (text, write) => write(text.replace(/^error: /, 'backtab: ')),
  });
  for (const child of command.commands) fail(child);
  return command;
}
