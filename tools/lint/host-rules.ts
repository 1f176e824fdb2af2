/** The rules that make the runtime take time, tasks and randomness from its `Host`, and share no state. */
import type { OxlintOverride } from 'oxlint';

const SEE = 'see "The host" in docs/internals/structure.md';

/** The files to which the rules do not apply. */
const realWorld = [
  // The real host, and what creates it.
  'host/{real-host,locks,microtask,machine-id,machine-secret}.ts',
  'worker/main.ts',
  'sim/{engine,watchdog}.ts',
  'nodejs/{globals,real-timers,origin,thread-platform,code-cache,worker,worker-loader,engine,native,exit}.ts',
  // What talks to real clients and servers, beside the node.
  'service-worker/**',
  'nodejs/{outside,publish}/**',
  // They use the runtime from outside, as a user's code does.
  '{prompt,server,sharing,stack,test-runners}/**',
  // The browser's lock on the browser's database.
  'disk/store/ownership.ts',
  // The loader of the thread's code. Nodes wait for it with `host.external`.
  'wasi/{layers,shared-modules}.ts',
  // Compiled code, which the nodes of a thread may share.
  'abi/generated-modules.ts',
];

const bannedGlobals = [
  ...[
    'setTimeout',
    'clearTimeout',
    'setInterval',
    'clearInterval',
    'setImmediate',
    'clearImmediate',
  ],
  ...['queueMicrotask', 'requestAnimationFrame', 'requestIdleCallback', 'scheduler'],
  ...['performance', 'Temporal', 'Intl', 'crypto', 'DecompressionStream', 'BroadcastChannel'],
  // Each of these leads to all others.
  ...['globalThis', 'global', 'self', 'window'],
];

/** Globals of which only some members are banned. */
const bannedMembers = {
  Date: 'now',
  Math: 'random',
  WebAssembly: '(compile|instantiate)(Streaming)?',
  AbortSignal: 'timeout',
  Atomics: 'wait(Async)?',
  navigator: 'locks',
  process: 'hrtime|uptime|nextTick',
};

const bannedSyntax = [
  ...Object.entries(bannedMembers).flatMap(([object, members]) => [
    `MemberExpression[object.name="${object}"]:matches([computed=true], [property.name=/^(${members})$/])`,
    `VariableDeclarator[init.name="${object}"]`,
  ]),
  'CallExpression[callee.name="Date"]',
  // Several arguments are local time.
  'NewExpression[callee.name="Date"][arguments.length!=1]',
  'MemberExpression[property.name=/^(getTimezoneOffset|toLocale(Date|Time)?String|estimate)$/]',
  'ImportDeclaration[source.value=/^(node:)?(timers|perf_hooks|crypto)/]',
];

const top = ':matches(Program, Program > ExportNamedDeclaration) > VariableDeclaration';
const collection = '[callee.name=/^(Map|Set|Array)$/][arguments.length=0]';

/** What only the supervisor of nodes may do, of which a thread has one. */
const supervisorsOnly = {
  [`Wait for an import with host.external (${SEE}).`]: [
    ':not(CallExpression[callee.property.name="external"]) > ImportExpression',
  ],
  [`A node is given its host, and creates none (${SEE}).`]: [
    'ImportDeclaration[source.value=/real-host/]',
  ],
  [`All nodes of a thread would share this state: use perHost (${SEE}).`]: [
    `${top}[kind="let"]`,
    `${top} > VariableDeclarator > NewExpression${collection}`,
    `${top} > VariableDeclarator > ArrayExpression[elements.length=0]`,
    `${top} > VariableDeclarator > ObjectExpression[properties.length=0]`,
    'PropertyDefinition[static=true]:not([readonly=true])',
    `PropertyDefinition[static=true] > NewExpression${collection}`,
  ],
};

/** An entry of the rule `no-restricted-syntax`. */
export interface Restriction {
  readonly selector: string;
  readonly message: string;
}

/** @param others - the shim's other restrictions, because an override replaces the whole list */
export function hostRules(others: readonly Restriction[]): OxlintOverride[] {
  const message = `Take this from the node's host (${SEE}).`;
  const everywhere = [...others, ...bannedSyntax.map((selector) => ({ selector, message }))];
  const inNodes = Object.entries(supervisorsOnly).flatMap(([text, selectors]) =>
    selectors.map((selector) => ({ selector, message: text })),
  );
  const files = ['shim/src/**/*.ts'];
  const exempt = ['**/*.test.ts', '**/testing/**', ...realWorld.map((path) => `shim/src/${path}`)];
  return [
    {
      files,
      excludeFiles: exempt,
      rules: {
        'no-restricted-globals': ['error', ...bannedGlobals.map((name) => ({ name, message }))],
        'eslint-js/no-restricted-syntax': ['error', ...everywhere],
      },
    },
    {
      files,
      excludeFiles: [...exempt, 'shim/src/page/**'],
      rules: { 'eslint-js/no-restricted-syntax': ['error', ...everywhere, ...inNodes] },
    },
  ];
}
