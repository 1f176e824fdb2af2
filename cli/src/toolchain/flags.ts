/** The commands that the launcher runs without starting this tool. They are defined here for `help`. */
import type { Command } from 'commander';
import { ToolError } from '../../../builder/errors.ts';
import { DocumentedCommand, type HelpPage } from '../common/flags/help.ts';

/** A command that has only a help page here. */
export function launcherCommand(name: string, page: HelpPage): Command {
  return new DocumentedCommand(name, page)
    .allowUnknownOption()
    .helpOption(false)
    .action(() => {
      throw new ToolError(`${name} is handled by the launcher: use ./backtab ${name}`);
    });
}

export function compilerCommand(name: 'c++' | 'cc'): Command {
  const [language, source] = name === 'cc' ? ['C', 'hello.c'] : ['C++', 'hello.cc'];
  return launcherCommand(name, {
    summary: `compile ${language} to a program that runs in a tab`,
    description:
      `Compiles and links ${language} to a WASI 0.2 component. It takes clang's arguments. The linker ` +
      'lists the unsupported calls that the program uses.',
    examples: [
      ['Compile a program', `backtab ${name} -O2 ${source} -o hello.wasm`],
      [
        'Link a library from "backtab port add zlib"',
        `backtab ${name} ${source} -lz -o hello.wasm`,
      ],
    ],
    notes: [
      `"backtab ${name} --help" lists clang's options. To build a whole project, use ` +
        '"backtab configure", "backtab cmake", "backtab meson", "backtab make" or "backtab env".',
    ],
    manual: 'reference/cli.md#c-and-cc',
  })
    .usage('[clang options] <file...>')
    .argument('[args...]')
    .option('--cache-headers', 'precompile the standard headers with which a C++ file begins')
    .option('--plain-exit', 'exit only with status 0 or 1, for hosts older than WASI 0.2.12')
    .option('--no-component', 'link only the core module, which "backtab run" cannot run');
}

export const runnerNote =
  "Programs run in Node.js, with this machine's files and environment. With options of " +
  '"backtab run", that command runs them instead, on a disk of their own.';

const prefixNote =
  'Libraries are found in the prefix and installed into it. The prefix is prefix/ in the ' +
  "toolchain's directory, or BACKTAB_PREFIX. This machine's own headers and libraries are never used.";

const runningNote =
  'On Linux with Node.js 26 or newer, the build can run the programs that it links, with access to ' +
  "this machine's files and commands. BACKTAB_RUN_PROGRAMS=0 makes it a cross build instead.";

/** The help of each build wrapper, and the arguments that show the help of the tool itself. */
const wrappers: Record<string, Omit<HelpPage, 'manual'> & { usage: string; help: string }> = {
  configure: {
    summary: "run a project's configure script for backtab",
    description:
      "Runs ./configure, or the script that you name, with backtab's compilers. An Autoconf script " +
      'also gets --host, --build and --prefix.',
    examples: [
      ['Configure the project in this directory', 'backtab configure --disable-nls'],
      ['Configure in a separate build directory', 'backtab configure ../source/configure'],
    ],
    usage: '[script] [options]',
    help: './configure --help',
  },
  cmake: {
    summary: 'run CMake for backtab',
    description:
      "Runs CMake with a toolchain file for Linux on wasm32 and backtab's compilers. Programs are " +
      'named NAME.wasm.',
    examples: [
      ['Configure a project', 'backtab cmake -S . -B build -DCMAKE_BUILD_TYPE=Release'],
      ['Build it', 'backtab cmake --build build'],
      [
        'Configure it so that ctest searches each test for races',
        'backtab cmake --sim -S . -B sim',
      ],
    ],
    usage: '[cmake options]',
    help: '-help',
  },
  meson: {
    summary: 'run Meson for backtab',
    description:
      'Runs Meson. "setup" gets a cross file for Linux on wasm32 and backtab\'s compilers.',
    examples: [
      ['Configure a project', 'backtab meson setup build'],
      ['Build it', 'backtab meson compile -C build'],
      ['Configure it so that its tests are searched for races', 'backtab meson setup --sim sim'],
    ],
    usage: '<command> [meson options]',
    help: 'help',
  },
  make: {
    summary: 'run make for backtab',
    description:
      "Runs make with backtab's compilers. Unless the build was configured with them, it overrides " +
      "the Makefile's CC, CXX, PREFIX and prefix.",
    examples: [
      ['Build a project', 'backtab make -j4'],
      ['Install a library into the prefix', 'backtab make install'],
    ],
    usage: '[make options] [target...]',
    help: '-s --help',
  },
  env: {
    summary: 'run any other build script for backtab',
    description:
      "Runs a command with CC, CXX, AR and the other variables set to backtab's tools. Without a " +
      'command, it prints the environment.',
    examples: [
      ["Run a project's own script", 'backtab env ./build.sh'],
      ['Run the tests of a CMake project', 'backtab env ctest --test-dir build'],
    ],
    usage: '[name=value...] [command [args...]]',
    help: 'env --help',
  },
};

export function wrapperCommands(): Command[] {
  return Object.entries(wrappers).map(([name, { usage, help, ...page }]) =>
    launcherCommand(name, {
      ...page,
      notes: [
        runningNote,
        prefixNote,
        `"backtab ${name} ${help}" shows the help of the tool itself.`,
      ],
      manual: 'reference/cli.md#configure-cmake-meson-and-make',
    })
      .usage(usage)
      .argument('[args...]'),
  );
}

export function portCommand(): Command {
  return launcherCommand('port', {
    summary: 'build libraries such as zlib and OpenSSL for backtab',
    description:
      "Builds libraries from the sources of Debian's packages, with the libraries that they depend " +
      'on, and installs them into the prefix. The compilers and the build wrappers find them there.',
    examples: [
      ['Show the available and the installed ports', 'backtab port list'],
      ['Build and install two', 'backtab port add zlib openssl'],
      ['Remove one', 'backtab port remove openssl'],
      ['Add a port of your own project', 'backtab port add ./ports/yaml'],
      ["Build a port's programs into build/ports", 'backtab port build lua'],
      [
        'Print the lines of a recipe for a package of Debian 13',
        'backtab port fetch libyaml/trixie',
      ],
    ],
    notes: [
      "The prefix is prefix/ in the toolchain's directory, or BACKTAB_PREFIX. CFLAGS and CXXFLAGS " +
        'replace the default -O2, and BACKTAB_JOBS limits the number of parallel compilers.',
      'The package @backtab/sdk has the most common ports prebuilt, so adding them only copies files.',
    ],
    manual: 'reference/cli.md#port',
  })
    .usage('list | add <port...> | remove <port...> | build <port...> | fetch <package>')
    .argument('[args...]');
}

export function setupCommand(): Command {
  return launcherCommand('setup', {
    summary: 'install the C and C++ toolchain, or the browsers',
    description:
      'Installs the C and C++ toolchain: into .toolchain/ in a checkout, or into ~/.cache/backtab ' +
      'for an installed package. It skips whatever is already installed.',
    examples: [
      ['Install the toolchain', 'backtab setup'],
      ['Install Chromium and Firefox, on Debian as root', 'backtab setup browsers'],
    ],
    notes: [
      'With the package @backtab/sdk, it needs only an LLVM of version 22 or newer, and no root. ' +
        "Without that package, it builds the libraries from Debian's sources.",
      'BACKTAB_LLVM or WASI_SDK_PATH chooses the compiler, and BACKTAB_TOOLCHAIN another directory. ' +
        'In a checkout, "sdk/setup.sh --help" lists the components for working on backtab itself.',
    ],
    manual: 'reference/cli.md#setup',
  })
    .usage('[component...]')
    .argument('[component...]', 'toolchain (the default) or browsers');
}
