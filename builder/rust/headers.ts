/** The C headers that the crates libc and linux-raw-sys must agree with. */
import { join } from 'node:path';
import { filesBelow } from '../ports/files.ts';
import type { Compilers } from './compiler.ts';

/** Headers that one source can include. Those of the kernel conflict with the C library's. */
export interface Headers {
  readonly files: readonly string[];
  /** For the C compiler. */
  readonly options: readonly string[];
}

/** All headers of the C library. */
export function libraryHeaders({ toolchain }: Compilers): Headers {
  const wanted = /^(?!stdnoreturn|tgmath|complex|stropts)((arpa|net\w*|sys)\/)?[\w-]+\.h$/;
  const forOtherProcessors = /^sys\/(io|cachectl|soundcard|kd|vt)\.h$/;
  const files = filesBelow(join(toolchain, 'sysroot/include')).filter(
    (name) => wanted.test(name) && !forOtherProcessors.test(name),
  );
  return { files, options: [] };
}

const OF_KERNEL = `types time ioctl socket aio_abi auxvec blkpg btrfs btrfs_tree can can/bcm can/error
  can/j1939 can/netlink can/raw capability cn_proc connector dccp elf errno errqueue eventfd eventpoll
  fadvise falloc fanotify fcntl fiemap filter fs fscrypt futex genetlink if if_addr if_alg if_arp
  if_ether if_link if_packet if_tun if_xdp in in6 inotify input io_uring ip ipv6 kd kexec keyctl
  landlock limits loop magic membarrier memfd mempolicy mman module mount net net_tstamp netfilter
  netfilter/nf_tables netfilter/nfnetlink netfilter/nfnetlink_log netfilter/nfnetlink_queue
  netfilter_arp netfilter_bridge netfilter_ipv4 netfilter_ipv6 netlink nsfs openat2 pidfd poll prctl
  ptp_clock ptrace quota random reboot resource rtnetlink sched sched/types sctp seccomp securebits
  signal sock_diag sockios stat sysctl sysinfo tcp termios timerfd tls uinput uio un unistd
  userfaultfd utsname vm_sockets vt wait wireless xattr ../asm/socket ../asm/stat ../asm/statfs`;

/** The kernel's headers that the crates describe, apart from those of most device drivers. */
export function kernelHeaders({ root, toolchain }: Compilers): Headers {
  const include = join(toolchain, 'sysroot/include');
  const prelude = join(root, 'sdk/rust/libc/without_libc.h');
  return {
    files: OF_KERNEL.split(/\s+/).map((name) => `linux/${name}.h`),
    options: ['-nostdlibinc', '-isystem', include, '-include', prelude],
  };
}
