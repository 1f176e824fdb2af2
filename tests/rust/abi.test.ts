/** The crates that describe Linux's ABI, in the versions of three Debian releases, against the headers. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { root, toolchain } from '../../builder/checkout.ts';
import { differs, MeasuredCrate, type Measurement } from '../../builder/rust/abi.ts';
import { adaptedCrate } from '../../builder/rust/adapted-crates.ts';
import { findRust } from '../../builder/rust/compiler.ts';
import { libcHeaders } from '../../builder/rust/libc.ts';
import { rustSysroot } from '../../builder/rust/sysroot.ts';
import { fetchInto } from '../../builder/toolchain/debian.ts';
import { temporaryDirectory } from '../../sdk/tests/support.ts';
import { useCompiler } from '../support/languages.ts';
import { CargoProject } from './project.ts';

useCompiler('rust');
const compilers = { root, toolchain, rust: findRust() };
const sysroot = await rustSysroot(compilers);

const kernelHeaders = `types time ioctl socket aio_abi auxvec btrfs btrfs_tree can can/j1939 can/raw
  capability cn_proc connector dccp elf errno errqueue eventfd eventpoll fadvise falloc fanotify fcntl
  filter fs fscrypt futex genetlink if if_addr if_alg if_arp if_ether if_link if_packet if_tun if_xdp
  in in6 inotify input io_uring ip ipv6 kexec keyctl landlock limits loop magic membarrier memfd
  mempolicy mman module mount net net_tstamp netfilter netfilter/nf_tables netfilter/nfnetlink
  netfilter/nfnetlink_log netfilter/nfnetlink_queue netfilter_ipv4 netfilter_ipv6 netlink nsfs openat2
  pidfd poll prctl ptp_clock ptrace quota random reboot resource rtnetlink sched seccomp securebits
  signal sockios stat sysinfo tcp termios timerfd tls uinput un unistd userfaultfd utsname
  vm_sockets wait wireless xattr ../asm/socket ../asm/stat ../asm/statfs`
  .split(/\s+/)
  .map((name) => `linux/${name}.h`);
const kernelOnly = [
  ...['-nostdlibinc', '-isystem', join(toolchain, 'sysroot/include')],
  ...['-include', join(import.meta.dirname, 'without_libc.h')],
];

/** The items that may differ: the first column of abi.md. */
const explained = readFileSync(join(import.meta.dirname, 'abi.md'), 'utf8')
  .match(/^\| `[^|]*/gm)
  ?.flatMap((cell) => cell.match(/[\w*.]+/g) ?? [])
  .map((name) => new RegExp(`^(\\w+ of )?${name.replace('.', '\\.').replaceAll('*', '\\w*')}$`));

function assertEqual(context: TestContext, crate: string, all: readonly Measurement[]): void {
  const different = all.filter(differs);
  context.diagnostic(`${basename(crate)}: ${all.length} values, ${different.length} in abi.md`);
  assert.ok(all.length > 2000);
  const wrong = different
    .filter(({ name }) => !explained?.some((pattern) => pattern.test(name)))
    .map(({ name, c, rust }) => `${name}: C ${c}, Rust ${rust}`);
  assert.ok(wrong.length === 0, [...new Set(wrong)].join('; '));
}

/** Unpacks Debian's package of a crate. @returns the crate's folder */
async function fetchCrate(name: string, release: string, scratch: string): Promise<string> {
  await fetchInto({ name: `librust-${name}-dev`, release, isBinary: true }, join(scratch, name));
  const registry = join(scratch, name, 'usr/share/cargo/registry');
  return join(registry, ...readdirSync(registry));
}

/** A program whose lock file has this crate. */
function userOf(libc: string, folder: string): CargoProject {
  const manifest = `package = { name = "user", edition = "2021" }
    bin = [{ name = "user", path = "${join(import.meta.dirname, 'libc-user.rs')}" }]
    dependencies.libc = { path = "${libc}", features = ["extra_traits"] }`;
  writeFileSync(join(folder, 'Cargo.toml'), manifest);
  return new CargoProject(folder, {
    RUSTFLAGS: '--cap-lints=warn',
    CARGO_TARGET_DIR: join(folder, 'target'),
  });
}

for (const release of ['bookworm', 'trixie', 'sid']) {
  test(`libc of ${release} works, and agrees with the headers`, async (context) => {
    const scratch = temporaryDirectory(context);
    const folder = await fetchCrate('libc', release, scratch);
    const log = userOf(folder, scratch).cargo('run --verbose');
    assert.match(log, /^libc works$/m);

    // What cargo and the crate's build script have told rustc.
    const command = /--crate-name libc .*/.exec(log)?.[0] ?? '';
    const options = (command.match(/--edition=\d+|--cfg \w+/g) ?? []).join(' ').split(' ');
    const source = await adaptedCrate(compilers, sysroot, 'libc', join(folder, 'src'), options);
    const crate = new MeasuredCrate(compilers, sysroot, scratch);
    const expanded = await crate.load([join(source, 'lib.rs'), ...options]);
    const ofLibrary = await crate.measure(expanded, libcHeaders(toolchain));
    // Where both have a type, the C library translates its own to the kernel's.
    const itemOf = ({ name }: Measurement): string => name.replace(/^.* |\..*/g, '');
    const known = new Set(ofLibrary.map(itemOf));
    const ofKernel = await crate.measure(expanded, kernelHeaders, kernelOnly);
    const all = [...ofLibrary, ...ofKernel.filter((each) => !known.has(itemOf(each)))];
    assertEqual(context, folder, all);
  });

  test(`linux-raw-sys of ${release} agrees with the headers`, async (context) => {
    const scratch = temporaryDirectory(context);
    const folder = await fetchCrate('linux-raw-sys', release, scratch);
    const modules = readdirSync(join(folder, 'src/riscv32')).map((file) => basename(file, '.rs'));
    const features = ['no_std', ...modules].map((name) => `--cfg=feature="${name}"`);
    const crate = new MeasuredCrate(compilers, sysroot, scratch);
    await crate.load([join(folder, 'src/lib.rs'), '--edition=2021', ...features]);
    const sources = modules.map(
      (name) =>
        [`${name}::`, readFileSync(join(folder, `src/riscv32/${name}.rs`), 'utf8')] as const,
    );
    assertEqual(
      context,
      folder,
      await crate.measure(Object.fromEntries(sources), kernelHeaders, kernelOnly),
    );
  });
}

test('a libc with a wrong layout is refused', async (context) => {
  const scratch = temporaryDirectory(context);
  const folder = await fetchCrate('libc', 'trixie', scratch);
  const file = join(folder, 'src/unix/mod.rs');
  writeFileSync(file, readFileSync(file, 'utf8').replace('l_linger: c_int', 'l_linger: c_short'));
  assert.match(
    userOf(folder, scratch).cargo('build', 101),
    /^backtab: .*linger\.l_linger: 2 instead of 4\); run cargo update libc --precise 0\.2\.\d+$/m,
  );
});
