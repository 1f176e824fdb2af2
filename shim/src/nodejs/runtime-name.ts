/** Which implementation of the API of Node.js this is. */
export const runtimeName =
  (['bun', 'deno'] as const).find((name) => name in process.versions) ?? 'node';
