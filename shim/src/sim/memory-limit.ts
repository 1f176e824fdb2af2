/** Finds how much memory this process may use, in Node.js. */

/** The files of a cgroup that hold a limit, by the type of its file system. */
const limitFiles = {
  cgroup2: [
    ['memory.max', /^(\d+)$/m],
    ['memory.high', /^(\d+)$/m],
  ],
  cgroup: [
    ['memory.limit_in_bytes', /^(\d+)$/m],
    // This limit includes the ancestors that a container cannot see. Version 2 has no such value.
    ['memory.stat', /^hierarchical_memory_limit (\d+)$/m],
  ],
} as const;

/** The bytes of the machine, or the lowest limit of the process's cgroup and its ancestors. */
export function memoryLimit(): number {
  const own = process.constrainedMemory() || Infinity;
  const inherited = process.platform === 'linux' ? cgroupLimit() : Infinity;
  return Math.min(process.getBuiltinModule('node:os').totalmem(), own, inherited);
}

/**
 * The lowest limit from the process's cgroup up to the top of each mount. libuv ignores the ancestors.
 *
 * @param root - the directory that stands for `/`
 */
export function cgroupLimit(root = ''): number {
  const groups = read(`${root}/proc/self/cgroup`);
  const paths = {
    cgroup2: /^0::(.*)$/m.exec(groups)?.[1],
    cgroup: /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)$/m.exec(groups)?.[1],
  };
  const mounts = read(`${root}/proc/self/mountinfo`).matchAll(
    /^\S+ \S+ \S+ (\S+) (\S+) .* - (cgroup2?) /gm,
  );
  let limit = Infinity;
  for (const [, top = '', mountPoint = '', name] of mounts) {
    const type = name === 'cgroup2' ? name : 'cgroup';
    for (const below of ancestry(paths[type], unescaped(top))) {
      for (const [file, pattern] of limitFiles[type]) {
        const text = read(`${root}${unescaped(mountPoint)}${below}/${file}`);
        limit = Math.min(limit, Number(pattern.exec(text)?.[1] ?? Infinity));
      }
    }
  }
  return limit;
}

/** The paths of a cgroup and its ancestors within a mount of the cgroup `top`. None if it is outside. */
function ancestry(path: string | undefined, top: string): string[] {
  const prefix = top.replace(/\/$/, '');
  if (path === undefined || !`${path}/`.startsWith(`${prefix}/`)) return [];
  const names = path.slice(prefix.length).split('/');
  // A process outside its cgroup namespace has such a path.
  if (names.includes('..')) return [];
  return names.map((_, index) => names.slice(0, index + 1).join('/'));
}

/** mountinfo writes blanks and backslashes in octal. */
const unescaped = (path: string): string =>
  path.replaceAll(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(parseInt(code, 8)));

/** A missing or forbidden file is empty, and so sets no limit. */
function read(path: string): string {
  try {
    return process.getBuiltinModule('node:fs').readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
